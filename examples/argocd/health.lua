-- Argo CD's health check for a ShopDeployment. See "GitOps" in docs/installation.md.
-- Argo CD passes the resource in `obj`, and provides no standard library by default.
-- luacheck: read globals obj

local status = obj.status or {}
local conditions = {}
for _, condition in ipairs(status.conditions or {}) do
  conditions[condition.type] = condition
end
local ready, reconciling, stalled = conditions.Ready or {}, conditions.Reconciling or {}, conditions.Stalled or {}

if obj.metadata.deletionTimestamp ~= nil then
  return { status = "Progressing", message = "The shop is being deleted." }
elseif status.observedGeneration ~= obj.metadata.generation then
  return { status = "Progressing", message = "The operator has not seen this spec yet." }
elseif stalled.status == "True" then
  return { status = "Degraded", message = stalled.message }
elseif ready.reason == "CheckoutFails" then
  return { status = "Degraded", message = ready.message }
elseif reconciling.status == "True" then
  return { status = "Progressing", message = reconciling.message }
elseif ready.reason == "Suspended" then
  return { status = "Suspended", message = ready.message }
elseif ready.reason == "RegionInactive" then
  local replicating = conditions.RegionReplicating or {}
  return { status = replicating.status == "True" and "Healthy" or "Degraded", message = replicating.message }
elseif ready.status == "True" then
  return { status = "Healthy", message = status.message }
end
return { status = "Unknown", message = status.message }
