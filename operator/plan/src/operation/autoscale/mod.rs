//! Who chooses the number of pods. Comes in: a component's objects, whose Deployments have their least. Goes out: the same without
//! `replicas` where somebody else sets them, and HorizontalPodAutoscalers. The operator only moves an autoscaler's minimum
//! (`floor`) and stops it from going down (`hold`); what it has to remember for that is in the autoscaler's annotation.
//! See docs/decisions/autoscaling.md.

mod floor;
mod hold;
#[cfg(test)]
mod tests;

use crate::component::rabbitmq::{self, Backlog};
use crate::component::workload_status;
use crate::datastore::View;
use crate::health::Health;
use crate::names::ALL_IN_ONE;
use crate::object::{AutoscalingReport, Body, ComponentId, Object};
use crate::observed::{Observed, Seen};
use crate::shop::{Autoscaler, Replicas, Scaled, Service, ValidatedShop};
use crate::template::annotation;
use crate::topology::sizing;
use crate::{capacity, names, pod};
use floor::Floor;
use hold::Hold;
pub use hold::{drill_deadline, is_drilled};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use shop_api::autoscaling::{ScalingRules, SelectPolicy};
use shop_api::status::AutoscalingStatus;
use shop_contract::event::{self, Queue};
use std::collections::BTreeMap;

/// With Kubernetes' 300, pods follow the CPU that the same load takes beside changing neighbours. See docs/autoscaling.md.
const SCALE_DOWN_AFTER_SECONDS: u16 = 900;
const SECOND_AUTOSCALER: &str = "AmbiguousSelector";
/// New pods have no metrics for a minute or two.
const INACTIVE_AFTER: SignedDuration = SignedDuration::from_mins(5);

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct State {
    floor: Floor,
    hold: Option<Hold>,
}

impl State {
    fn of(autoscaler: &HorizontalPodAutoscaler) -> Self {
        let noted = annotation(&autoscaler.metadata, names::AUTOSCALING_ANNOTATION);
        noted
            .and_then(|text| serde_json::from_str(text).ok())
            .unwrap_or_default()
    }
}

/// Whether a backlog has raised the minimum of any autoscaler. Lowering it depends on the clock and on message rates.
pub fn has_raised_minimum(seen: &Observed) -> bool {
    let mut autoscalers = seen.autoscalers.known().into_iter().flatten();
    autoscalers.any(|autoscaler| State::of(autoscaler).floor.is_raised())
}

/// The times at which an autoscaler may scale down again, or has been inactive for too long.
pub fn deadlines(seen: &Observed) -> Vec<Timestamp> {
    let mut all = Vec::new();
    for autoscaler in seen.autoscalers.known().into_iter().flatten() {
        if let Some(Hold::Until(end)) = State::of(autoscaler).hold {
            all.push(end);
        }
        let conditions = autoscaler.status.iter().flat_map(|it| it.conditions.iter().flatten());
        let inactive = conditions.filter(|it| it.type_ == "ScalingActive" && it.status == "False");
        all.extend(inactive.filter_map(|it| it.last_transition_time.as_ref()?.0.checked_add(INACTIVE_AFTER).ok()));
    }
    all
}

/// One Deployment.
struct Subject<'a> {
    shop: &'a ValidatedShop,
    seen: &'a Observed,
    name: String,
    component: String,
    part: String,
    scaled: Scaled<'a>,
}

/// Those that the worker of a service takes events from.
pub fn queues_of(service: &str) -> &'static [Queue] {
    match service {
        "order" => &[event::ORDER_WORK],
        "payment" => &[event::PAYMENT_WORK],
        "inventory" => &[event::INVENTORY_WORK],
        "product" => &[event::PRODUCT_WORK],
        "user" => &[event::EMAIL_WORK, event::NOTIFICATION_WORK],
        "recommendation" => &[event::ANALYTICS_WORK, event::RECOMMENDATION_WORK],
        _ => &[],
    }
}

pub fn plan(
    shop: &ValidatedShop,
    objects: &mut Vec<Object>,
    health: &BTreeMap<ComponentId, Health>,
    seen: &Observed,
) -> Vec<AutoscalingReport> {
    let (mut autoscalers, mut reports) = (Vec::new(), Vec::new());
    for object in objects.iter_mut().filter(|object| object.kind() == "Deployment") {
        let name = object.name().to_owned();
        let Body::Applied(body) = &mut object.body else {
            continue;
        };
        let label = |key| body["metadata"]["labels"][key].as_str().unwrap_or_default().to_owned();
        let (component, part) = (label(names::COMPONENT), label(names::NAME));
        let Some(scaled) = shop.scaled(&part) else { continue };
        let subject = Subject {
            shop,
            seen,
            name,
            component,
            part,
            scaled,
        };
        match subject.scaled.replicas {
            Replicas::Fixed(pods) => {
                reports.extend(subject.report_contested(*pods));
                if let Some(pods) = subject.while_pods_grow(body) {
                    body["spec"]["replicas"] = pods.into();
                }
                continue;
            }
            Replicas::External { min, max } => reports.push(subject.report_external(*min, *max)),
            Replicas::Auto(wanted) => {
                let min = subject
                    .inactive()
                    // The other's maximum may be lower.
                    .filter(|reason| *reason != SECOND_AUTOSCALER)
                    .map_or(wanted.min, |_| wanted.at_peak.clamp(wanted.min, wanted.max));
                let max = subject.while_pods_grow(body).unwrap_or(wanted.max);
                let wanted = &Autoscaler {
                    min,
                    max,
                    ..wanted.clone()
                };
                let state = subject.state(wanted, health);
                reports.push(subject.report(wanted, state));
                autoscalers.push(Object {
                    component: object.component.clone(),
                    wave: object.wave,
                    body: Body::Applied(autoscaler(&body["metadata"], wanted, state)),
                });
            }
        }
        if let Some(spec) = body["spec"].as_object_mut().filter(|_| !subject.has_to_start()) {
            spec.remove("replicas");
        }
    }
    // Else what they remember would be lost.
    if !matches!(seen.autoscalers, Seen::Unknown(_)) {
        objects.append(&mut autoscalers);
    }
    reports
}

/// `metadata` are those of its Deployment.
fn autoscaler(metadata: &Value, wanted: &Autoscaler, state: State) -> Value {
    let rules = |written: &Option<ScalingRules>, is_held: bool| {
        let mut rules = written.clone().unwrap_or_default();
        if is_held {
            rules.select_policy = SelectPolicy::Disabled;
        }
        rules
    };
    let mut down = rules(&wanted.behavior.scale_down, state.hold.is_some());
    down.stabilization_window_seconds
        .get_or_insert(SCALE_DOWN_AFTER_SECONDS);
    let target = match wanted.percent {
        Some(percent) => json!({"type": "Utilization", "averageUtilization": percent}),
        None => json!({"type": "AverageValue", "averageValue": format!("{}m", wanted.millicores)}),
    };
    let mut body = json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": metadata,
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": metadata["name"]},
            "minReplicas": state.floor.pods(wanted),
            "maxReplicas": wanted.max,
            "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": target}}],
            "behavior": {
                "scaleUp": rules(&wanted.behavior.scale_up, state.hold == Some(Hold::BacklogUnknown)),
                "scaleDown": down,
            },
        },
    });
    if state != State::default() {
        body["metadata"]["annotations"][names::AUTOSCALING_ANNOTATION] = json!(state).to_string().into();
    }
    body
}

impl Subject<'_> {
    fn live(&self) -> Option<&HorizontalPodAutoscaler> {
        let mut all = self.seen.autoscalers.known()?.iter();
        all.find(|found| found.metadata.name.as_ref() == Some(&self.name))
    }

    fn replicas(&self) -> Option<i32> {
        workload_status::replicas(self.seen, &self.name)
    }

    /// Larger pods are fewer. Until they run, as many stay as request the same together, unless the user has written the number.
    fn while_pods_grow(&self, planned: &Value) -> Option<u16> {
        let is_auto = matches!(self.scaled.replicas, Replicas::Auto(_));
        let allowed = self.live().and_then(|it| Some(it.spec.as_ref()?.max_replicas));
        let live = self.replicas().max(allowed.filter(|_| is_auto))?;
        let (most, live) = (self.scaled.replicas.max(), u16::try_from(live).ok()?);
        if live <= most || !sizing::reserves_cpu(&self.shop.spec) {
            return None;
        }
        let resource = json!({"spec": self.shop.spec});
        let written = self.scaled.field.split('.').fold(&resource, |value, key| &value[key]);
        let is_ours = written["replicas"].is_null() && written["autoscaling"]["maxReplicas"].is_null();
        let (wanted, running) = capacity::part::millicores(planned, self.seen);
        let mean = running.iter().sum::<u64>().checked_div(running.len() as u64)?;
        is_ours.then(|| (wanted.saturating_mul(most.into()) / mean).clamp(most.into(), live.into()) as u16)
    }

    /// Why pods that were added do not run.
    fn lack_of_room(&self) -> Option<String> {
        let pods = pod::pods_of(self.seen, &self.component, &self.part);
        let is_full = pods.known()?.iter().any(|it| pod::is_unschedulable(it));
        let full = is_full.then(|| "they are not scheduled; see kubectl describe pod for the cause".to_owned());
        full.or_else(|| pod::refusal::of(self.seen, &self.component, &self.part))
    }

    /// A new Deployment would begin with one pod, and an autoscaler leaves one without pods alone. A zero of the user's stays.
    fn has_to_start(&self) -> bool {
        let is_ours = matches!(self.scaled.replicas, Replicas::Auto(_)) || !self.shop.has_sold;
        self.seen.deployments.known().is_some() && self.replicas().is_none_or(|pods| pods == 0 && is_ours)
    }

    fn consumer(&self) -> Option<&Service> {
        self.scaled
            .worker_of
            .filter(|service| !queues_of(&service.name).is_empty())
    }

    /// With the target for one pod.
    fn backlog(&self) -> Option<(Backlog, u16)> {
        let view = self
            .seen
            .datastore(&rabbitmq::object_name(&self.shop.name), View::rabbitmq);
        let (service, mut sum) = (self.consumer()?, Backlog::default());
        for queue in queues_of(&service.name) {
            let one = view.known()?.backlogs.get(queue.name)?;
            sum.waiting += one.waiting;
            sum.arriving += one.arriving;
        }
        Some((sum, service.target_backlog))
    }

    fn state(&self, wanted: &Autoscaler, health: &BTreeMap<ComponentId, Health>) -> State {
        let Self { shop, seen, name, .. } = self;
        let before = self.live().map(State::of).unwrap_or_default();
        // A region that is not active places no synthetic orders, and its idle workers would never reduce a backlog.
        if shop.is_inactive_region() && seen.datastores.known().is_some() {
            let hold = Hold::of(name, shop, health, seen).or_else(|| before.hold?.fading(shop.now));
            return State {
                hold,
                ..State::default()
            };
        }
        // The shop or the operator has just started, or the plan is only explained.
        if seen.datastores.known().is_none() || seen.synthetic_order.known().is_none() {
            return before;
        }
        let backlog = self.backlog();
        let hold = (self.consumer().is_some() && backlog.is_none())
            .then_some(Hold::BacklogUnknown)
            .or_else(|| Hold::of(name, shop, health, seen))
            .or_else(|| before.hold?.fading(shop.now));
        let floor = match (backlog, hold) {
            (None, _) | (_, Some(Hold::Drill | Hold::Failover)) => before.floor.held(),
            (Some((backlog, target)), Some(_)) => before.floor.held().next(backlog, target, wanted, shop.now).held(),
            (Some((backlog, target)), None) => before.floor.next(backlog, target, wanted, shop.now),
        };
        State { floor, hold }
    }

    fn report(&self, wanted: &Autoscaler, state: State) -> AutoscalingReport {
        let raised = (state.floor.pods(wanted) > wanted.min).then_some("minimum raised for its backlog");
        AutoscalingReport {
            status: AutoscalingStatus {
                name: self.part.clone(),
                min_replicas: state.floor.pods(wanted),
                max_replicas: wanted.max,
                message: Vec::from_iter(raised.into_iter().chain(state.hold.map(Hold::words))).join(", "),
            },
            problem: self.problem(wanted, state),
        }
    }

    /// The autoscaler's reason, unless it may pass by itself.
    fn inactive(&self) -> Option<&str> {
        let mut conditions = self.live()?.status.as_ref()?.conditions.iter().flatten();
        let found = conditions.find(|it| it.type_ == "ScalingActive" && it.status == "False")?;
        let lasts = self.shop.now.duration_since(found.last_transition_time.as_ref()?.0) > INACTIVE_AFTER;
        found.reason.as_deref().filter(|it| lasts || *it == SECOND_AUTOSCALER)
    }

    fn problem(&self, wanted: &Autoscaler, state: State) -> Option<(&'static str, String)> {
        if self.replicas() > Some(wanted.min.into())
            && let Some(why) = self.lack_of_room()
        {
            return Some((
                "NoRoomForPods",
                format!("{} has pods that do not fit in the cluster: {why}", self.part),
            ));
        }
        let conditions = self.live()?.status.as_ref()?.conditions.as_ref()?;
        if let Some(reason) = self.inactive() {
            let words = match reason {
                SECOND_AUTOSCALER => format!("{} has a second autoscaler: {}", self.part, self.way_out()),
                _ => "autoscalers get no CPU metrics, so the number of pods is set for the peak: see kubectl \
                     describe hpa; they need metrics-server, a ready pod, and a CPU request on every container"
                    .into(),
            };
            return Some(("AutoscalerInactive", words));
        }
        let is_behind = |(backlog, target): (Backlog, u16)| backlog.waiting > u64::from(target) * u64::from(wanted.max);
        let what = if conditions
            .iter()
            .any(|it| it.reason.as_deref() == Some("TooManyReplicas"))
        {
            "CPU"
        } else if state.floor.pods(wanted) == wanted.max && self.backlog().is_some_and(is_behind) {
            "backlog"
        } else {
            return None;
        };
        let (part, max) = (&self.part, wanted.max);
        let field = match part.as_str() {
            ALL_IN_ONE => "spec.audience".into(),
            _ => format!("{}.autoscaling.maxReplicas", self.scaled.field),
        };
        let words = format!("{part} is too small: its {what} asks for more than {max} pods; raise {field}");
        Some(("AutoscalerAtMaximum", words))
    }

    /// From under an autoscaler of the user's.
    fn way_out(&self) -> String {
        match self.part.as_str() {
            ALL_IN_ONE => "delete it (kubectl get hpa); a tiny shop scales by spec.policies.autoscaling".into(),
            _ => format!(
                "delete it (kubectl get hpa), or set {}.autoscaling.external",
                self.scaled.field
            ),
        }
    }

    fn report_contested(&self, pods: u16) -> Option<AutoscalingReport> {
        let (part, way_out) = (&self.part, self.way_out());
        let words = format!("{part} has a fixed number of pods, but an autoscaler keeps changing it: {way_out}");
        self.seen.contested.contains(&self.name).then(|| AutoscalingReport {
            status: AutoscalingStatus {
                name: part.clone(),
                min_replicas: pods,
                max_replicas: pods,
                message: "fixed, but scaled by something else".into(),
            },
            problem: Some(("ReplicasContested", words)),
        })
    }

    fn report_external(&self, min: u16, max: u16) -> AutoscalingReport {
        let (part, field) = (&self.part, &self.scaled.field);
        let words = format!(
            "{part} has more than the {max} pods that the connection budget allows for: raise \
             {field}.autoscaling.maxReplicas"
        );
        AutoscalingReport {
            status: AutoscalingStatus {
                name: part.clone(),
                min_replicas: min,
                max_replicas: max,
                message: "scaled externally".into(),
            },
            problem: match self.replicas() {
                Some(0) if !self.has_to_start() => Some((
                    "ScaledToZero",
                    format!(
                        "{part} is scaled to zero, but the shop needs at least one pod: raise the minimum of your \
                         autoscaler"
                    ),
                )),
                pods => (pods > Some(max.into())).then_some(("ScaledBeyondMaximum", words)),
            },
        }
    }
}
