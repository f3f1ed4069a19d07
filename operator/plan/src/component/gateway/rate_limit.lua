-- Names the limit that a request counts against, and whose bucket of it. `settings` are those of rate_limit.rs.

-- One subscriber has a whole /64 of IPv6.
local function subscriber(address)
  local ipv4 = address:match("%d+%.%d+%.%d+%.%d+")
  if ipv4 then return ipv4 end
  local ipv6 = address:match("%[([%x:]+)") or ""
  local _, colons = ipv6:gsub(":", "")
  return ipv6:gsub("::", ":" .. ("0:"):rep(8 - colons)):match("^%x*:%x*:%x*:%x*") or address
end

local function is_synthetic(given, keys)
  for key in keys:gmatch("[^\n]+") do
    if key == given then return true end
  end
end

function envoy_on_request(request)
  local headers, settings = request:headers(), request:filterContext()
  local role, key = headers:get("x-shop-role"), headers:get("x-shop-synthetic")
  local is_staff = role == "merchant" or role == "support" or role == "admin"
  if headers:get("x-shop-exempt") or key and is_synthetic(key, settings:get("synthetic-keys")) then return end

  local call = headers:get(":method") .. " " .. (headers:get(":path") or ""):match("^[^?]*")
  local limit = settings:get(call) or "requests"
  local by_address = limit == "logins" or limit == "registrations"
  if limit == "none" or is_staff and not by_address then return end

  local stream = request:streamInfo()
  local client = not by_address and headers:get("x-shop-user") or subscriber(stream:downstreamRemoteAddress())
  local noted = stream:dynamicMetadata()
  noted:set("shop", "limit", limit)
  noted:set("shop", "client", client)
end
