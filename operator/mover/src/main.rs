//! `shop-mover CONFIGMAP PASSWORDS_FOLDER`: reads its order from the ConfigMap, and writes its report there.

use anyhow::{Context, Result, bail};
use k8s_openapi::api::core::v1::ConfigMap;
use kube::Api;
use kube::api::{Patch, PatchParams};
use serde_json::json;
use shop_api::moves::{ORDER_FILE, Order, REPORT_FILE, Report};
use shop_kit_tls::Tls;
use shop_mover::{Login, Mover};
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

const LOOK: Duration = Duration::from_secs(2);
const DEADLINE: Duration = Duration::from_secs(10);

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    tracing_subscriber::fmt()
        .json()
        .flatten_event(true)
        .with_env_filter("info,sqlx=off")
        .init();
    let Ok([name, passwords]) = <[String; 2]>::try_from(Vec::from_iter(std::env::args().skip(1))) else {
        bail!("usage: shop-mover CONFIGMAP PASSWORDS_FOLDER");
    };
    let tls = std::env::var_os(shop_contract::env::TLS).map(|it| Tls::Folder(it.into()));
    let mut mover = Mover::new(Login {
        passwords: passwords.into(),
        tls,
    });
    let api = Api::default_namespaced(kube::Client::try_default().await?);
    let ((tell, mut orders), mut reports) = (watch::channel(None), mover.reports());
    // Beside the work: no pause may wait for the API server.
    tokio::spawn(async move {
        loop {
            let report = reports.borrow_and_update().clone();
            let done = timeout(DEADLINE, exchange(&api, &name, &tell, report)).await;
            if let Err(error) = done.context("no answer").flatten() {
                tracing::warn!("ConfigMap {name}: {error:#}");
                // Somebody may have called it off.
                tell.send_modify(|order| {
                    if let Some(order) = order {
                        (order.hold, order.undo_seconds) = (Some("the API server".into()), i32::MAX.into());
                    }
                });
            }
            let _ = timeout(LOOK, reports.changed()).await;
        }
    });
    let (mut stop, pause) = (signal(SignalKind::terminate())?, mover.pause());
    loop {
        let order = orders
            .wait_for(Option::is_some)
            .await?
            .clone()
            .context("there is an order")?;
        let is_other = |it: &Option<Order>| it.as_ref().is_some_and(|it| (it.undo, it.to) != (order.undo, order.to));
        let interrupted = async {
            let has_to_stop = tokio::select! {
                _ = stop.recv() => true,
                _ = orders.wait_for(is_other) => false,
            };
            drop(pause.lock().await);
            has_to_stop
        };
        let work = async {
            if !mover.step(&order).await {
                sleep(LOOK).await;
            }
        };
        tokio::select! {
            () = work => {}
            has_to_stop = interrupted => match has_to_stop {
                true => return Ok(()),
                false => mover.disconnect(),
            }
        }
    }
}

async fn exchange(
    api: &Api<ConfigMap>,
    name: &str,
    orders: &watch::Sender<Option<Order>>,
    report: Option<Report>,
) -> Result<()> {
    let found = api.get(name).await?;
    let files = found.data.unwrap_or_default();
    let order: Order = serde_json::from_str(
        files
            .get(ORDER_FILE)
            .context("the ConfigMap contains no move request")?,
    )?;
    let report = report.filter(|it| it.id == order.to.first);
    orders.send_replace(Some(order));
    let before = files
        .get(REPORT_FILE)
        .and_then(|it| serde_json::from_str::<Report>(it).ok());
    // A mover that reaches only some servers may know less than was told.
    let rank = |it: &Report| {
        (
            it.id,
            it.status.phase.has_ended(),
            it.map.as_ref().map(|it| it.generation),
        )
    };
    if let Some(report) = report.filter(|it| before.is_none_or(|before| before != *it && rank(&before) <= rank(it))) {
        let patch = json!({
            "metadata": {"resourceVersion": found.metadata.resource_version},
            "data": {REPORT_FILE: serde_json::to_string(&report)?},
        });
        match api.patch(name, &PatchParams::default(), &Patch::Merge(patch)).await {
            Err(kube::Error::Api(status)) if status.is_conflict() => {}
            written => drop(written?),
        }
    }
    Ok(())
}
