//! The work that the PostgreSQL driver carries out.

use super::Patroni;
use crate::passwords::Step;
use crate::task::{Disruption, SecretRef, Summary};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Task {
    /// A database, the role of the same name that owns it and the one that reads statistics, on the primary behind `host`.
    EnsureDatabase {
        scope: String,
        host: String,
        superuser_password: SecretRef,
        database: String,
        password: SecretRef,
        max_connections: u32,
        monitor_password: SecretRef,
        /// So that it runs again with each.
        step: Step,
        /// While passwords are being changed: a new one may lack the last change.
        primary: Option<String>,
    },
    /// Patroni's dynamic configuration (`PATCH /config`): ttl, synchronous mode, parameters.
    EnsureConfig {
        scope: String,
        members: Vec<Patroni>,
        config: serde_json::Value,
        /// The digest of what it has, so that it runs again after `patronictl edit-config`.
        found: Option<String>,
    },
    /// Makes a standby the primary, before the pod of the present one is restarted or removed.
    Switchover {
        scope: String,
        members: Vec<Patroni>,
        from: String,
        to: String,
    },
    /// Clones a standby from the primary behind `host` again, if that no longer has the WAL the standby needs.
    Reinitialize {
        scope: String,
        host: String,
        superuser_password: SecretRef,
        standby: Patroni,
    },
    /// Gives the agent beside the primary its order.
    Restore {
        host: String,
        superuser_password: SecretRef,
        order: String,
    },
    /// Records the ID of an evacuation on the primary behind `host`. A standby that has the ID has all earlier commits.
    MarkHandover {
        host: String,
        superuser_password: SecretRef,
        id: String,
    },
    /// In all databases of the shop.
    MakeRestorePoint {
        primaries: Vec<super::backup::Primary>,
        superuser_password: SecretRef,
        /// So that it runs again with each.
        turn: i64,
    },
}

impl Task {
    pub fn summary(&self) -> Summary {
        let password_of = |members: &[Patroni]| Vec::from_iter(members.first().map(|one| one.password.clone()));
        match self {
            Task::EnsureDatabase {
                scope,
                superuser_password,
                password,
                monitor_password,
                ..
            } => Summary {
                secrets: vec![superuser_password.clone(), password.clone(), monitor_password.clone()],
                sets_passwords: true,
                ..Summary::new("ensure_database", scope)
            },
            Task::MakeRestorePoint { superuser_password, .. } => Summary {
                secrets: vec![superuser_password.clone()],
                ..Summary::new("make_restore_point", "")
            },
            Task::Restore {
                host,
                superuser_password,
                ..
            } => Summary {
                secrets: vec![superuser_password.clone()],
                ..Summary::new("restore", host)
            },
            Task::MarkHandover {
                host,
                superuser_password,
                ..
            } => Summary {
                secrets: vec![superuser_password.clone()],
                ..Summary::new("mark_handover", host)
            },
            Task::EnsureConfig { scope, members, .. } => Summary {
                secrets: password_of(members),
                ..Summary::new("ensure_patroni_config", scope)
            },
            Task::Switchover {
                scope,
                members,
                from,
                to,
            } => Summary {
                secrets: password_of(members),
                disruption: Some(Disruption {
                    datastore: Some(scope.clone()),
                    description: format!("switching over from {from} to {to}"),
                }),
                ..Summary::new("switchover", scope)
            },
            Task::Reinitialize {
                scope,
                superuser_password,
                standby,
                ..
            } => Summary {
                secrets: vec![superuser_password.clone(), standby.password.clone()],
                disruption: Some(Disruption {
                    datastore: Some(scope.clone()),
                    description: format!("checking whether {} has to be cloned again", standby.pod),
                }),
                ..Summary::new("reinitialize", &standby.pod)
            },
        }
    }
}
