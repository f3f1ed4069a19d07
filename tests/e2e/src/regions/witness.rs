//! Synchronous replication between the two namespaces of [`Regions`]. A third namespace stands for the witness's site.

use super::{Regions, create_secret};
use crate::{SOON, eventually};
use anyhow::Context;
use k8s_openapi::api::core::v1::{Secret, ServiceAccount};
use k8s_openapi::api::rbac::v1::{Role, RoleBinding};
use k8s_openapi::{ByteString, NamespaceResourceScope};
use kube::Resource;
use kube::api::PostParams;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use shop_api::condition::REGION_REDUNDANT;
use std::fmt::Debug;

const NAME: &str = "witness";
const API_SERVER: &str = "kubernetes.default.svc";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum WitnessDistance {
    /// The links reach the API server directly.
    Near,
    /// They reach it through the wire, which adds its round trip and its faults.
    Far,
}

impl Regions {
    /// Follows the steps of docs/automatic-region-failover.md, and makes the standby region serve customers in the same edit.
    pub async fn make_synchronous(&self, namespace: &str, distance: WitnessDistance) {
        let mut kubeconfig = self.create_witness(namespace).await;
        for (shop, proxy) in [&self.east, &self.west].into_iter().zip(self.wire.witness_addresses) {
            if distance == WitnessDistance::Far {
                let cluster = &mut kubeconfig["clusters"][0]["cluster"];
                cluster["server"] = json!(format!("https://{proxy}"));
                cluster["tls-server-name"] = json!(API_SERVER);
            }
            let secret = json!({"metadata": {"name": NAME}, "stringData": {"kubeconfig": kubeconfig.to_string()}});
            create_secret(shop, serde_json::from_value(secret).expect("a Secret")).await;
            let witness = json!({"kubeconfigSecretRef": {"name": NAME}});
            let settings = json!({"replication": "Synchronous", "witness": witness, "standby": "Serving"});
            shop.edit(json!({"multiRegion": settings})).await;
        }
    }

    pub async fn until_redundant(&self) {
        for shop in [&self.east, &self.west] {
            shop.until_condition(REGION_REDUNDANT, "True", &["InSync"]).await;
        }
    }

    async fn create<K>(&self, namespace: &str, object: Value)
    where
        K: Resource<Scope = NamespaceResourceScope, DynamicType = ()> + Clone + Debug + Serialize + DeserializeOwned,
    {
        let object: K = serde_json::from_value(object).expect("a valid object");
        let created = self
            .east
            .cluster
            .api::<K>(namespace)
            .create(&PostParams::default(), &object)
            .await;
        created.expect("the witness's object is created");
    }

    /// Returns the kubeconfig.
    async fn create_witness(&self, namespace: &str) -> Value {
        self.east.cluster.create_namespace(namespace).await;
        let metadata = json!({"name": NAME});
        let rules = json!([{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "create", "update"]}]);
        let binding = json!({"metadata": metadata,
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": NAME},
            "subjects": [{"kind": "ServiceAccount", "name": NAME, "namespace": namespace}]});
        let token = json!({"type": "kubernetes.io/service-account-token",
            "metadata": {"name": NAME, "annotations": {"kubernetes.io/service-account.name": NAME}}});
        self.create::<ServiceAccount>(namespace, json!({"metadata": metadata}))
            .await;
        self.create::<Role>(namespace, json!({"metadata": metadata, "rules": rules}))
            .await;
        self.create::<RoleBinding>(namespace, binding).await;
        self.create::<Secret>(namespace, token).await;
        let secrets = self.east.cluster.api::<Secret>(namespace);
        let issued = || async { secrets.get(NAME).await?.data.context("no token yet") };
        let data = eventually(SOON, "the witness's token is issued", issued).await;
        let ByteString(token) = &data["token"];
        let cluster = json!({"server": format!("https://{API_SERVER}"), "certificate-authority-data": data["ca.crt"]});
        json!({
            "current-context": NAME,
            "clusters": [{"name": NAME, "cluster": cluster}],
            "contexts": [{"name": NAME, "context": {"cluster": NAME, "user": NAME, "namespace": namespace}}],
            "users": [{"name": NAME, "user": {"token": String::from_utf8_lossy(token)}}],
        })
    }
}
