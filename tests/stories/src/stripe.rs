//! localstripe, behind a proxy that adds what it lacks: disputes, and answers that are lost. The proxy is also the merchant's webhook.

use crate::person::has;
use crate::{StandIn, until};
use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use hmac::{Hmac, KeyInit, Mac};
use serde_json::{Value, json};
use shop_kit_tls::plain_http_client;
use std::collections::{HashMap, HashSet};
use std::net::IpAddr;
use std::sync::{Arc, Mutex, OnceLock};
use tokio::net::TcpListener;

pub const KEY: &str = "sk_test_stories";
/// Of Stripe's webhooks, and of the merchant's.
pub const SECRET: &str = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX";

pub struct Stripe {
    /// The merchant's webhook is `/hook` below it.
    pub url: String,
    server: StandIn,
    webhook: OnceLock<String>,
    seen: Arc<Mutex<Seen>>,
}

#[derive(Default)]
struct Seen {
    requests: HashSet<String>,
    /// By PaymentIntent.
    disputes: HashMap<String, Value>,
    hooks: Vec<Value>,
}

impl Stripe {
    pub async fn start(ip: IpAddr) -> Self {
        let (server, seen) = (StandIn::localstripe().await, Arc::<Mutex<Seen>>::default());
        let listener = TcpListener::bind((ip, 0)).await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let router = Router::new()
            .fallback(proxy)
            .with_state((server.url.clone(), seen.clone()));
        tokio::spawn(axum::serve(listener, router).into_future());
        Self {
            url,
            server,
            webhook: OnceLock::new(),
            seen,
        }
    }

    pub async fn report_to(&self, shop: &str) {
        let url = self
            .webhook
            .get_or_init(|| format!("{shop}/api/v1/payments/webhooks/stripe"));
        self.post("_config/webhooks/shop", &[("url", url), ("secret", SECRET)])
            .await;
    }

    pub(crate) async fn post(&self, path: &str, form: &[(&str, &str)]) -> Value {
        let request = plain_http_client()
            .post(format!("{}/{path}", self.server.url))
            .bearer_auth(KEY)
            .form(form);
        request
            .send()
            .await
            .unwrap()
            .error_for_status()
            .unwrap()
            .json()
            .await
            .unwrap_or_default()
    }

    /// What Stripe has taken for an order, and given back.
    pub(crate) async fn money(&self, order: uuid::Uuid) -> (i64, i64) {
        let get = async |path: &str| -> Vec<Value> {
            let request = plain_http_client()
                .get(format!("{}/v1/{path}?limit=100", self.server.url))
                .bearer_auth(KEY);
            request.send().await.unwrap().json::<Value>().await.unwrap()["data"]
                .as_array()
                .unwrap()
                .clone()
        };
        let mut intents = get("payment_intents").await;
        intents.retain(|it| {
            it["metadata"]["order_id"] == json!(order)
                && (it["status"] == "succeeded" || it["status"] == "requires_capture")
        });
        let mut refunds = get("refunds").await;
        refunds.retain(|it| intents.iter().any(|intent| intent["id"] == it["payment_intent"]));
        [intents, refunds]
            .map(|all| all.iter().map(|it| it["amount"].as_i64().unwrap()).sum())
            .into()
    }

    pub(crate) async fn dispute(&self, payment: &Value, status: &str) {
        let intent = payment["reference"].as_str().unwrap();
        let dispute = json!({"object": "dispute", "id": intent.replace("pi_", "du_"), "payment_intent": intent, "status": status,
            "amount": payment["amount_minor"], "reason": "fraudulent", "evidence_details": {"due_by": 1_900_000_000}});
        self.seen
            .lock()
            .unwrap()
            .disputes
            .insert(intent.to_owned(), dispute.clone());
        assert_eq!(self.notify(&dispute, SECRET, 0).await, 204);
    }

    /// A webhook that localstripe does not send, signed so many seconds ago.
    pub(crate) async fn notify(&self, object: &Value, secret: &str, age: i64) -> StatusCode {
        let (body, time) = (
            json!({"data": {"object": object}}).to_string(),
            jiff::Timestamp::now().as_second() - age,
        );
        let mac = Hmac::<sha2::Sha256>::new_from_slice(secret.as_bytes())
            .unwrap()
            .chain_update(format!("{time}.{body}"));
        let tag = String::from_iter(mac.finalize().into_bytes().iter().map(|it| format!("{it:02x}")));
        let request = plain_http_client()
            .post(self.webhook.get().unwrap())
            .header("stripe-signature", format!("t={time},v1={tag}"));
        request.body(body).send().await.unwrap().status()
    }

    pub(crate) async fn merchant_hears(&self, kind: &str, data: Value) {
        let wanted = json!({"type": kind, "data": data});
        until(
            &wanted.to_string(),
            async || self.seen.lock().unwrap().hooks.clone(),
            |all| all.iter().any(|it| has(it, &wanted)),
        )
        .await;
    }
}

/// The first answer to every POST is lost, and localstripe ignores idempotency keys.
async fn proxy(
    State((server, seen)): State<(String, Arc<Mutex<Seen>>)>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: String,
) -> (StatusCode, String) {
    let is_lost = {
        let mut seen = seen.lock().unwrap();
        let is_first = method == Method::POST && seen.requests.insert(format!("{uri} {body}"));
        match uri.path() {
            "/hook" if is_first => return (StatusCode::BAD_GATEWAY, String::new()),
            "/hook" => {
                seen.hooks.push(serde_json::from_str(&body).unwrap());
                return Default::default();
            }
            "/v1/disputes" => {
                let found = seen
                    .disputes
                    .iter()
                    .filter(|(intent, _)| uri.to_string().contains(*intent))
                    .map(|it| it.1);
                return (
                    StatusCode::OK,
                    json!({"data": Vec::from_iter(found), "has_more": false}).to_string(),
                );
            }
            // Two calls at the same time would both find no refund.
            "/v1/refunds" if method == Method::POST && !headers.contains_key("idempotency-key") => {
                return (StatusCode::BAD_GATEWAY, String::new());
            }
            _ => is_first,
        }
    };
    let answer = plain_http_client()
        .request(method, format!("{server}{uri}"))
        .headers(headers)
        .body(body)
        .send()
        .await
        .unwrap();
    (
        if is_lost {
            StatusCode::BAD_GATEWAY
        } else {
            answer.status()
        },
        answer.text().await.unwrap(),
    )
}
