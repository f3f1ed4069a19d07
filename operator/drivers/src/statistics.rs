//! What one pod of a datastore tells of its work, for metrics: the types that all engines share. What is not known is
//! left out, and never zero.

use crate::Secrets;
use crate::cause::innermost;
use shop_contract::{port, probe};
use shop_plan::names::host_port;
use shop_plan::task::SecretRef;
use std::collections::BTreeMap;
use std::time::Duration;

/// For everything that one pod is asked.
pub const DEADLINE: Duration = Duration::from_secs(5);

/// A pod of a shop.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Instance {
    pub shop: String,
    /// Its label `component`.
    pub component: String,
    pub pod: String,
    pub ip: Option<String>,
    /// By name.
    pub ports: BTreeMap<String, u16>,
}

/// What is kept from one reading of a pod to the next.
#[derive(Default)]
pub struct Session {
    pub(crate) postgres: Option<sqlx::PgConnection>,
    pub(crate) redis: Option<redis::aio::MultiplexedConnection>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Statistics {
    pub samples: Vec<Sample>,
    /// Bytes on its volume.
    pub free_space: Option<f64>,
    /// Why it told nothing.
    pub failure: Option<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// That of a counter ends with `_total`.
    pub name: String,
    pub label: Option<(&'static str, String)>,
    pub value: f64,
}

pub(crate) enum Failure {
    Down(String),
    /// It may be well, such as a pod of an earlier release, which lacks the user.
    NoAccess(String),
}

/// A password that is missing.
impl From<String> for Failure {
    fn from(why: String) -> Self {
        Self::NoAccess(why)
    }
}

impl Instance {
    pub(crate) fn ip(&self) -> Result<&str, Failure> {
        let ip = self.ip.as_deref();
        ip.ok_or_else(|| Failure::Down("it has no address".into()))
    }

    pub(crate) fn password(&self, key: &str, secrets: &Secrets<'_>) -> Result<String, Failure> {
        secrets.get(&SecretRef::of(&self.shop, key)).map_err(Failure::NoAccess)
    }

    pub(crate) fn has_port(&self, number: u16) -> bool {
        self.ports.values().any(|port| *port == number)
    }
}

impl Sample {
    pub(crate) fn new(name: &str, value: impl Into<f64>) -> Self {
        Self {
            name: name.to_owned(),
            label: None,
            value: value.into(),
        }
    }
}

impl Statistics {
    /// What `reading` finds in time. `up` names the metric that tells whether the server answered.
    pub(crate) async fn read(up: Option<&str>, reading: impl Future<Output = Result<Self, Failure>>) -> Self {
        let late = |_| Err(Failure::Down(format!("no answer within {} s", DEADLINE.as_secs())));
        let failed = |why| Self {
            failure: Some(why),
            ..Self::default()
        };
        let (mut statistics, is_up) = match tokio::time::timeout(DEADLINE, reading).await.unwrap_or_else(late) {
            Ok(statistics) => (statistics, true),
            Err(Failure::Down(why)) => (failed(why), false),
            Err(Failure::NoAccess(why)) => return failed(why),
        };
        statistics.samples.extend(up.map(|up| Sample::new(up, is_up)));
        statistics
    }

    /// The free space, from the program that runs beside a server which does not tell it.
    pub(crate) async fn read_beside_server(instance: &Instance) -> Self {
        Self::read_free_space(instance, port::FREE_SPACE, probe::METRICS, "free_space_bytes").await
    }

    /// Of a server that exports its own metrics, only the free space is needed: the value of `metric`.
    pub(crate) async fn read_free_space(instance: &Instance, port: u16, path: &str, metric: &str) -> Self {
        let reading = async {
            let url = format!("http://{}{path}", host_port(instance.ip()?, port));
            let page = read_page(&url)
                .await
                .map_err(|error| Failure::Down(innermost(&error)))?;
            Ok(Self {
                free_space: series(&page, metric).next().map(|(_, value)| value),
                ..Self::default()
            })
        };
        Self::read(None, reading).await
    }
}

async fn read_page(url: &str) -> reqwest::Result<String> {
    let client = shop_kit_tls::plain_http_client();
    client.get(url).send().await?.error_for_status()?.text().await
}

/// Labels, as they are written, and value of each series of a metric in Prometheus' text format.
pub fn series<'a>(page: &'a str, metric: &'a str) -> impl Iterator<Item = (&'a str, f64)> {
    page.lines().filter_map(move |line| {
        let rest = line.strip_prefix(metric)?;
        let (labels, rest) = match rest.strip_prefix('{') {
            Some(labelled) => labelled.rsplit_once('}')?,
            None => ("", rest.strip_prefix(' ')?),
        };
        let value: f64 = rest.split_whitespace().next()?.parse().ok()?;
        value.is_finite().then_some((labels, value))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_metric_is_found_by_its_whole_name() {
        let page = "# TYPE free gauge\nfree_limit 1\nfree 2\nfree{path=\"/a b\"} 3e3 1700000000\nfree NaN\n";
        assert_eq!(
            Vec::from_iter(series(page, "free")),
            [("", 2.0), ("path=\"/a b\"", 3000.0)]
        );
    }
}
