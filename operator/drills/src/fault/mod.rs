//! The harm itself, as the runner does it. What lasts is kept up by an injector: a privileged pod on the node, which takes it
//! back as soon as it no longer hears from the runner. See docs/decisions/drills.md.

pub mod injector;
mod node;

use crate::victim::Victim;
use crate::world::{Access, World};
use crate::{Context, ask};
use anyhow::{Context as _, Result, anyhow, ensure};
use futures::future::{join_all, try_join_all};
use injector::{BEAT, GO, INJECTED, Line, Order, PORT, READY, RESTORED, STOP};
use k8s_openapi::api::core::v1::Pod;
use kube::Api;
use kube::api::{DeleteParams, ListParams, PostParams, Preconditions};
use serde_json::{from_value, json};
use shop_api::drill::Action;
use shop_kit_tls::{http_client, scheme};
use shop_plan::component::postgres::{PATRONI_PORT, PATRONI_USER};
use shop_plan::{names, pod};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

/// The label `name` of injectors.
const INJECTOR: &str = "shop-drill-injector";
/// With the pull of its image.
const STARTS_WITHIN: Duration = Duration::from_secs(90);
const ANSWERS_WITHIN: Duration = Duration::from_secs(15);
/// Patroni answers a switchover when it is over.
const SWITCHOVER_WITHIN: Duration = Duration::from_secs(40);

/// Dropping it takes it back too.
#[derive(Default)]
pub struct Fault {
    /// One to each node's injector.
    lines: Vec<Line>,
}

impl Fault {
    /// Does no harm yet.
    pub async fn prepare(context: &Context, victim: &Victim, lasts: Duration) -> Result<Self> {
        if !victim.action.is_lasting() {
            return Ok(Self::default());
        }
        remove_injectors(context, false).await?;
        let mut orders = BTreeMap::<&str, Order>::new();
        for pod in &victim.pods {
            let address = pod
                .status
                .as_ref()
                .and_then(|status| status.host_ip.as_ref()?.parse().ok());
            let order = orders.entry(pod::node(pod).unwrap_or_default()).or_insert(Order {
                action: victim.action,
                pods: Vec::new(),
                address: address.with_context(|| format!("the node of {} has no address", pod::name(pod)))?,
                lasts,
                token: uuid::Uuid::new_v4(),
            });
            order.pods.push(pod::uid(pod).parse()?);
        }
        let lines = try_join_all(orders.iter().map(|(node, order)| start(context, node, order))).await?;
        Ok(Self { lines })
    }

    pub async fn strike(&mut self, context: &Context, victim: &Victim, world: &World, access: &Access) -> Result<()> {
        let first = &victim.pods[0];
        if victim.action == Action::PodKill {
            let this_one = Preconditions {
                uid: first.metadata.uid.clone(),
                resource_version: None,
            };
            let at_once = DeleteParams::default().grace_period(0).preconditions(this_one);
            let pods = Api::<Pod>::namespaced(context.kube.clone(), &world.namespace);
            ask(pods.delete(pod::name(first), &at_once)).await?;
        } else if victim.action == Action::Switchover {
            switch_over(first, access).await?;
        }
        try_join_all(self.lines.iter_mut().map(|line| line.ask(GO, INJECTED, ANSWERS_WITHIN))).await?;
        Ok(())
    }

    /// An injector has given up by itself, so the fault was shorter than it seems.
    pub fn has_ended(&self) -> bool {
        self.lines.iter().any(Line::has_news)
    }

    /// An error: it is not known to be over.
    pub async fn restore(mut self) -> Result<()> {
        let answers = join_all(
            self.lines
                .iter_mut()
                .map(|line| line.ask(STOP, RESTORED, ANSWERS_WITHIN)),
        )
        .await;
        answers.into_iter().collect()
    }
}

/// Patroni chooses the successor, and refuses if somebody else is the primary by now.
async fn switch_over(primary: &Pod, access: &Access) -> Result<()> {
    let address = pod::ip(primary).zip(pod::port(primary, PATRONI_PORT));
    let (ip, port) = address.context("the primary has no address")?;
    let url = format!(
        "{}://{}/switchover",
        scheme(access.tls.as_ref()),
        names::host_port(ip, port)
    );
    let request = http_client(access.tls.as_ref())
        .timeout(SWITCHOVER_WITHIN)
        .build()?
        .post(url);
    let request = request.basic_auth(PATRONI_USER, Some(&access.patroni_password));
    let answer = request.json(&json!({"leader": pod::name(primary)})).send().await?;
    ensure!(
        answer.status().is_success(),
        "Patroni reports: {}",
        answer.text().await?
    );
    Ok(())
}

async fn start(context: &Context, node: &str, order: &Order) -> Result<Line> {
    let (pods, name) = (
        Api::<Pod>::default_namespaced(context.kube.clone()),
        &context.settings.name,
    );
    let container = json!({
        "name": "injector",
        "image": context.settings.image,
        "args": ["inject", json!(order).to_string()],
        "securityContext": {"privileged": true, "runAsUser": 0, "readOnlyRootFilesystem": true},
        "resources": {"requests": {"cpu": "50m", "memory": "16Mi"}},
        "volumeMounts": [{"name": "state", "mountPath": injector::STATE}],
        "terminationMessagePolicy": "FallbackToLogsOnError",
    });
    let wanted = json!({
        "metadata": {"generateName": format!("{name}-injector-"), "labels": {names::NAME: INJECTOR, names::INSTANCE: name}},
        "spec": {
            "nodeName": node,
            "hostNetwork": true,
            "hostPID": true,
            // One that is killed starts again, and takes its fault back.
            "restartPolicy": "OnFailure",
            "activeDeadlineSeconds": 900,
            "tolerations": [{"operator": "Exists"}],
            // For its Secrets to pull images with.
            "serviceAccountName": name,
            "automountServiceAccountToken": false,
            "enableServiceLinks": false,
            "volumes": [{"name": "state", "emptyDir": {"medium": "Memory"}}],
            "containers": [container],
        },
    });
    let made = ask(pods.create(&PostParams::default(), &from_value(wanted)?)).await;
    let (made, begun) = (made.context("cannot create the injector pod")?, Instant::now());
    loop {
        let error = match timeout(Duration::from_secs(2), TcpStream::connect((order.address, PORT))).await {
            Ok(Ok(stream)) => {
                let mut line = Line::new(stream, Some(BEAT));
                match line.ask(&order.token.to_string(), READY, ANSWERS_WITHIN).await {
                    Ok(()) => return Ok(line),
                    Err(error) if error.is::<injector::Refusal>() => return Err(error),
                    // That of the run before may still be there.
                    Err(error) => error,
                }
            }
            Ok(Err(error)) => error.into(),
            Err(_) => anyhow!("no answer"),
        };
        if begun.elapsed() > STARTS_WITHIN {
            let problem = ask(pods.get(pod::name(&made)))
                .await
                .ok()
                .and_then(|pod| pod::problem_of(&pod));
            let problem = problem.unwrap_or_else(|| format!("port {PORT} of the node: {error}"));
            anyhow::bail!("the injector on {node} cannot be reached: {problem}");
        }
        sleep(Duration::from_millis(300)).await;
    }
}

/// One that is told to stop takes its fault back first. `only_ended` spares those that may have to start again for that.
pub async fn remove_injectors(context: &Context, only_ended: bool) -> Result<()> {
    if !context.settings.actions.iter().any(|action| action.is_lasting()) {
        return Ok(());
    }
    let own = format!(
        "{}={INJECTOR},{}={}",
        names::NAME,
        names::INSTANCE,
        context.settings.name
    );
    let which = ListParams::default().labels(&own);
    let which = if only_ended {
        which.fields("status.phase=Succeeded")
    } else {
        which
    };
    let pods = Api::<Pod>::default_namespaced(context.kube.clone());
    ask(pods.delete_collection(&DeleteParams::default(), &which))
        .await
        .map(drop)
}
