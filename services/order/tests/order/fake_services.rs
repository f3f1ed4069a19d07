//! The product service and inventory, faked at their HTTP interface. A test decides how each behaves.

use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::{delete, get, post};
use axum::serve::ListenerExt;
use axum::{Json, Router};
use serde_json::json;
use shop_contract::api::pricing::{Market, Offer, Offers, ShippingMethod, Voucher};
use shop_contract::api::{OFFERS, OrderLine, RESERVATIONS, ReserveStock};
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_contract::problem::FieldError;
use shop_kit_http::{ApiError, HttpLayer};
use shop_kit_telemetry::Metrics;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard};
use tokio::io::{AsyncReadExt, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use uuid::Uuid;

/// Products: 2.50 EUR; 10.00 EUR; not in the catalogue; 1.00 USD; so expensive that an order's total overflows.
pub const KETTLE: Uuid = Uuid::from_u128(0xa);
pub const LAMP: Uuid = Uuid::from_u128(0xb);
pub const UNKNOWN: Uuid = Uuid::from_u128(0xc);
pub const FOREIGN: Uuid = Uuid::from_u128(0xd);
pub const DEAR: Uuid = Uuid::from_u128(0xe);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Behaviour {
    #[default]
    Normal,
    /// Its database is down.
    Unavailable,
    /// Carries out a request only when its behaviour changes, even if the client no longer waits.
    Delayed,
    /// Sends something that is not JSON.
    Garbled,
}

#[derive(Default)]
pub struct FakeState {
    pub catalogue: Behaviour,
    pub prices: HashMap<Uuid, (i64, &'static str)>,
    pub voucher: Option<Voucher>,
    /// Are listed one on each page.
    pub removed_vouchers: Vec<Uuid>,
    /// A product that is out of stock.
    pub sold_out: Option<Uuid>,
    /// Current reservations by order.
    pub reserved: BTreeMap<Uuid, Vec<OrderLine>>,
    /// The orders of all requests to reserve stock, and of those to release it.
    pub requested: Vec<Uuid>,
    pub released: Vec<Uuid>,
    /// How many connections were accepted.
    pub connections: usize,
}

#[derive(Clone)]
pub struct FakeServices {
    state: Arc<Mutex<FakeState>>,
    inventory: watch::Sender<Behaviour>,
    pub url: String,
}

impl FakeServices {
    pub async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let prices = [
            (KETTLE, (250, "EUR")),
            (LAMP, (1_000, "EUR")),
            (FOREIGN, (100, "USD")),
            (DEAR, (i64::MAX / 2, "EUR")),
            (SYNTHETIC_PRODUCT, (100, "EUR")),
        ];
        let state = FakeState {
            prices: prices.into(),
            ..FakeState::default()
        };
        let this = Self {
            state: Arc::new(Mutex::new(state)),
            inventory: watch::Sender::new(Behaviour::Normal),
            url: format!("http://{}", listener.local_addr().unwrap()),
        };
        let routes = Router::new()
            .route(OFFERS, get(offers))
            .route(shop_contract::api::REMOVED_VOUCHERS, get(removed_vouchers))
            .route(RESERVATIONS, post(reserve))
            .route(&format!("{RESERVATIONS}/{{id}}"), delete(release))
            .with_state(this.clone());
        let app = HttpLayer::new("fake", Metrics::new("fake").unwrap()).wrap(routes);
        let counted = this.clone();
        let listener = listener.tap_io(move |_| counted.state().connections += 1);
        tokio::spawn(async move { axum::serve(listener, app).await });
        this
    }

    pub fn state(&self) -> MutexGuard<'_, FakeState> {
        self.state.lock().unwrap()
    }

    pub fn inventory(&self, behaviour: Behaviour) {
        self.inventory.send_replace(behaviour);
    }
}

async fn removed_vouchers(
    State(services): State<FakeServices>,
    Query(query): Query<HashMap<String, usize>>,
) -> Response {
    let (state, place) = (services.state(), query.get("cursor").copied().unwrap_or_default());
    match (state.catalogue, state.removed_vouchers.get(place)) {
        (Behaviour::Normal, Some(id)) => {
            Json(json!({"items": [id], "next_cursor": (place + 1).to_string()})).into_response()
        }
        (Behaviour::Normal, None) => Json(json!({"items": []})).into_response(),
        _ => ApiError::unavailable("postgres/catalog", "does not answer").into_response(),
    }
}

async fn offers(State(services): State<FakeServices>, Query(query): Query<HashMap<String, String>>) -> Response {
    let state = services.state();
    match state.catalogue {
        Behaviour::Normal => {}
        Behaviour::Garbled => return "lorem".into_response(),
        Behaviour::Unavailable | Behaviour::Delayed => {
            return ApiError::unavailable("postgres/catalog", "does not answer").into_response();
        }
    }
    let ids = query["ids"].split(',').map(|id| id.parse::<Uuid>().unwrap());
    let item = |id: Uuid| {
        let (price, currency) = state.prices.get(&id)?;
        Some(Offer {
            id,
            name: "x".to_owned(),
            price_minor: *price,
            currency: (*currency).to_owned(),
            weight_grams: Some(0),
            ..Offer::default()
        })
    };
    let offers = Offers {
        items: ids.filter_map(item).collect(),
        market: Some(Market {
            shipping_methods: vec![ShippingMethod {
                code: "post".into(),
                ..ShippingMethod::default()
            }],
            ..Market::default()
        }),
        voucher: query.get("voucher").and(state.voucher.clone()),
    };
    Json(offers).into_response()
}

async fn reserve(State(services): State<FakeServices>, Json(request): Json<ReserveStock>) -> Response {
    services.state().requested.push(request.order_id);
    let behaviour = *services.inventory.borrow();
    match behaviour {
        Behaviour::Unavailable => ApiError::unavailable("postgres/catalog", "does not answer").into_response(),
        Behaviour::Garbled => (StatusCode::CREATED, "lorem").into_response(),
        Behaviour::Normal => hold(&services, request),
        // In a task of its own: the client may be gone before it is done.
        Behaviour::Delayed => {
            let mut behaviour = services.inventory.subscribe();
            let delayed = async move {
                behaviour.wait_for(|now| *now != Behaviour::Delayed).await.unwrap();
                hold(&services, request)
            };
            tokio::spawn(delayed).await.unwrap()
        }
    }
}

fn hold(services: &FakeServices, request: ReserveStock) -> Response {
    let mut state = services.state();
    if state.released.contains(&request.order_id) {
        return ApiError::new(StatusCode::CONFLICT, "reservation-ended", "").into_response();
    }
    let mut products = request.lines.iter().map(|line| line.product_id);
    if let Some(index) = products.position(|product| Some(product) == state.sold_out) {
        let mut error = ApiError::new(StatusCode::CONFLICT, "out-of-stock", "");
        error.errors = vec![FieldError::new(format!("/lines/{index}/quantity"), "0 left")];
        return error.into_response();
    }
    let body = json!({"order_id": request.order_id, "expires_at": "2026-11-24T12:00:00Z"});
    state.reserved.insert(request.order_id, request.lines);
    (StatusCode::CREATED, Json(body)).into_response()
}

async fn release(State(services): State<FakeServices>, Path(id): Path<Uuid>) -> StatusCode {
    let mut state = services.state();
    state.reserved.remove(&id);
    state.released.push(id);
    StatusCode::NO_CONTENT
}

/// The same services behind a proxy that reads the first request of its first connections and closes them without an
/// answer. Returns its address and what it read.
pub async fn behind_proxy(services: &FakeServices, closed: usize) -> (String, Arc<Mutex<Vec<String>>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let requests = Arc::<Mutex<Vec<String>>>::default();
    let (target, log) = (
        services.url.trim_start_matches("http://").to_owned(),
        Arc::clone(&requests),
    );
    tokio::spawn(async move {
        for connection in 0..=usize::MAX {
            let (mut client, _) = listener.accept().await.unwrap();
            if connection < closed {
                let mut buffer = vec![0; 4096];
                let read = client.read(&mut buffer).await.unwrap();
                let request = String::from_utf8_lossy(&buffer[..read]).into_owned();
                log.lock().unwrap().push(request);
                continue;
            }
            let mut server = TcpStream::connect(&target).await.unwrap();
            tokio::spawn(async move { copy_bidirectional(&mut client, &mut server).await });
        }
    });
    (url, requests)
}

/// The address of a Service of two pods, which get its connections in turn: one that answers 500, and these services.
pub async fn beside_a_broken_pod(services: &FakeServices) -> String {
    let listen = async || TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (service, broken) = (listen().await, listen().await);
    let url = format!("http://{}", service.local_addr().unwrap());
    let pods = [
        broken.local_addr().unwrap().to_string(),
        services.url.replace("http://", ""),
    ];
    let routes = Router::new().route(RESERVATIONS, post(StatusCode::INTERNAL_SERVER_ERROR));
    let app = HttpLayer::new("broken", Metrics::new("broken").unwrap()).wrap(routes);
    tokio::spawn(axum::serve(broken, app).into_future());
    tokio::spawn(async move {
        for pod in pods.iter().cycle() {
            let (mut client, _) = service.accept().await.unwrap();
            let mut server = TcpStream::connect(pod).await.unwrap();
            tokio::spawn(async move { copy_bidirectional(&mut client, &mut server).await });
        }
    });
    url
}
