//! One run at a time, among all shops and all processes of the runner: a Lease that names the drill while it runs.

use crate::{Context, ask};
use anyhow::{Result, ensure};
use jiff::Timestamp;
use k8s_openapi::api::coordination::v1::{Lease, LeaseSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::MicroTime;
use kube::Api;
use kube::api::PostParams;
use std::time::{Duration, Instant};

/// Without a renewal. Long before, a runner that lives has given its run up, and an injector its fault.
const EXPIRES_AFTER: Duration = Duration::from_secs(30);

#[derive(Clone)]
pub struct Lock {
    api: Api<Lease>,
    name: String,
    /// As it was read or written last, and since when it is so: no two clocks are compared.
    seen: Option<(Lease, Instant)>,
}

impl Lock {
    pub fn new(context: &Context) -> Self {
        Self {
            api: Api::default_namespaced(context.kube.clone()),
            name: context.settings.name.clone(),
            seen: None,
        }
    }

    pub async fn holder(&mut self) -> Result<Option<String>> {
        // While the API server is away nobody can renew it, so that time does not count.
        let before = self.seen.take();
        let Some(lease) = ask(self.api.get_opt(&self.name)).await? else {
            return Ok(None);
        };
        let since = before
            .filter(|(before, _)| *before == lease)
            .map_or_else(Instant::now, |(_, since)| since);
        let holder = lease.spec.as_ref().and_then(|spec| spec.holder_identity.clone());
        self.seen = Some((lease, since));
        Ok(holder.filter(|_| since.elapsed() < EXPIRES_AFTER))
    }

    /// Fails if anybody has written it since it was seen.
    pub async fn take(&mut self, holder: &str) -> Result<()> {
        self.write(Some(holder), Some(Timestamp::now().into())).await
    }

    /// Renews or frees what was taken.
    pub async fn keep(&mut self, holder: Option<&str>) -> Result<()> {
        let taken_at = |lease: &Lease| lease.spec.as_ref()?.acquire_time.clone();
        let ours = self.seen.as_ref().and_then(|(lease, _)| taken_at(lease));
        if self.write(holder, ours.clone()).await.is_ok() {
            return Ok(());
        }
        // A write whose answer was lost may have taken effect.
        let lease = ask(self.api.get(&self.name)).await?;
        ensure!(taken_at(&lease) == ours, "another run has the lock");
        self.seen = Some((lease, Instant::now()));
        self.write(holder, ours).await
    }

    async fn write(&mut self, holder: Option<&str>, acquire_time: Option<MicroTime>) -> Result<()> {
        let mut lease = self.seen.as_ref().map(|(lease, _)| lease.clone()).unwrap_or_default();
        lease.metadata.name = Some(self.name.clone());
        lease.spec = Some(LeaseSpec {
            holder_identity: holder.map(str::to_owned),
            acquire_time,
            renew_time: Some(Timestamp::now().into()),
            ..LeaseSpec::default()
        });
        let written = match self.seen {
            Some(_) => ask(self.api.replace(&self.name, &PostParams::default(), &lease)).await?,
            None => ask(self.api.create(&PostParams::default(), &lease)).await?,
        };
        self.seen = Some((written, Instant::now()));
        Ok(())
    }
}
