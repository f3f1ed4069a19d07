//! What the gateway lets in, and what a service gets to see of it. Part of `custom_service`, whose shop it shares.

use anyhow::{Context, Result, ensure};
use axum::body::Bytes;
use axum::http::HeaderMap;
use serde_json::{Value, json};
use shop_contract::gateway::SHARED_ADDRESS;
use shop_contract::port::GATEWAY;
use shop_e2e::pod::address_of;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually};
use std::net::IpAddr;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// Longer than Envoy allows the program of a pattern by default.
const PREVIEWS: &str =
    "previews-of-pull-requests.storefront-team.a-region-with-a-long-name.clusters.internal.example.com";
const OWN_ID: &str = "11888ed0-6592-9764-aee1-9824fb5eac88";

pub fn section() -> Value {
    json!({
        "cors": {"allowOrigins": ["https://www.example.com:443", format!("https://*.{PREVIEWS}")], "allowHeaders": ["x-mine"]},
        "clientAddress": {"trustedProxies": ["192.0.2.0/24", "2001:db8::/32"], "proxyProtocol": true},
        "limits": {"maxRequestBody": "128Ki", "requestReceivedTimeout": "4s"},
    })
}

/// The route `/mine` leads to [`echo`], which is `here`.
pub async fn what_its_section_says(shop: &Shop, here: IpAddr) {
    eventually(TIMEOUT, "old clients are served", || old_clients(shop)).await;
    eventually(SOON, "a service learns the client's address", || addresses(shop, here)).await;
    eventually(SOON, "only the named origins are allowed", || origins(shop)).await;
    eventually(SOON, "large and slow requests are refused", || limits(shop)).await;
    eventually(SOON, "no request makes a pod seem broken", || hostile_clients(shop)).await;
}

/// Needs a rate limit. A load balancer that is not among the trusted proxies hides the addresses of all customers.
pub async fn a_shared_address_is_reported(shop: &Shop) {
    let hidden =
        "PROXY TCP4 10.1.2.3 192.0.2.200 40000 80\r\n".to_owned() + &request("GET", "x-forwarded-for: 198.51.100.7");
    let gateways = shop.ready_pods("app.kubernetes.io/name=gateway").await.expect("pods");
    let address = gateways.iter().find_map(address_of).expect("a gateway");
    eventually(TIMEOUT, "the status warns of a shared address", || async {
        for _ in 0..50 {
            ask_at(&address, &hidden).await?;
        }
        let degradations = shop.get().await?.status.unwrap_or_default().degradations;
        ensure!(degradations.iter().any(|it| it == SHARED_ADDRESS), "{degradations:?}");
        Ok(())
    })
    .await;
}

async fn old_clients(shop: &Shop) -> Result<()> {
    let answer = ask(shop, "GET /mine HTTP/1.0\r\nx_real_ip: 1.1.1.1\r\n\r\n").await?;
    ensure!(
        answer.starts_with("HTTP/1.0 200") && answer.contains("got host"),
        answer
    );
    ensure!(!answer.contains("1.1.1.1"), answer);
    Ok(())
}

async fn addresses(shop: &Shop, here: IpAddr) -> Result<()> {
    let from = |peer: &str| format!("PROXY TCP4 {peer} 192.0.2.200 40000 80\r\n");
    let here = here.to_string();
    for (before, forwarded, client) in [
        (String::new(), "1.1.1.1", here.as_str()),
        (from("203.0.113.9"), "1.1.1.1", "203.0.113.9"),
        (from("192.0.2.1"), "1.1.1.1, 198.51.100.7", "198.51.100.7"),
        (from("192.0.2.1"), "1.1.1.1, 198.51.100.7:51234", "198.51.100.7"),
        (from("192.0.2.1"), "1.1.1.1, [3fff::7]:51234", "3fff::7"),
        (from("192.0.2.1"), "1.1.1.1, 198.51.100.7, 2001:db8::1", "198.51.100.7"),
    ] {
        let forged = "x-real-ip: 1.1.1.1\r\nforwarded: for=1.1.1.1\r\nx-envoy-external-address: 1.1.1.1";
        let headers = format!("x-forwarded-for: {forwarded}\r\n{forged}\r\nx-request-id: {OWN_ID}");
        let answer = ask(shop, &(before + &request("GET", &headers))).await?;
        for header in ["x-forwarded-for", "x-real-ip"] {
            ensure!(
                answer.contains(&format!("got {header}: {client}\n")),
                "not {client}: {answer}"
            );
        }
        ensure!(!answer.contains("1.1.1.1") && !answer.contains(&OWN_ID[..13]), answer);
    }
    Ok(())
}

async fn origins(shop: &Shop) -> Result<()> {
    for (origin, is_allowed) in [
        ("https://www.example.com".to_owned(), true),
        (format!("https://pr-1.{PREVIEWS}"), true),
        ("http://www.example.com".to_owned(), false),
        ("https://www.example.com.evil.example".to_owned(), false),
        (format!("https://evil-{PREVIEWS}"), false),
        (format!("https://pr-1.{PREVIEWS}.evil.example"), false),
    ] {
        let allowed = format!("access-control-allow-origin: {origin}\r\n");
        let preflight = format!("origin: {origin}\r\naccess-control-request-method: PUT");
        let answer = ask(shop, &request("OPTIONS", &preflight)).await?;
        let may_send = answer.contains(&allowed) && answer.contains("idempotency-key, x-amz-checksum-sha256, x-mine");
        ensure!(
            may_send == is_allowed && !answer.contains("got host"),
            "{origin}: {answer}"
        );
        let answer = ask(shop, &request("GET", &format!("origin: {origin}"))).await?;
        let may_read = answer.contains(&allowed);
        ensure!(
            may_read == is_allowed && answer.contains("vary: Origin"),
            "{origin}: {answer}"
        );
    }
    Ok(())
}

async fn limits(shop: &Shop) -> Result<()> {
    for (promised, sent, status) in [(131_072, 131_072, 200), (131_073, 131_073, 413), (2, 1, 408)] {
        let headers = format!("origin: https://www.example.com\r\ncontent-length: {promised}");
        let answer = ask(shop, &(request("POST", &headers) + &"x".repeat(sent))).await?;
        ensure!(
            answer.starts_with(&format!("HTTP/1.1 {status}")),
            "not {status}: {answer}"
        );
        ensure!(
            answer.contains("access-control-allow-origin"),
            "no page may read: {answer}"
        );
        // Envoy has another timeout with this status.
        ensure!(status != 408 || answer.contains("request_overall_timeout"), answer);
    }
    Ok(())
}

async fn hostile_clients(shop: &Shop) -> Result<()> {
    let long = format!("x-long: {}", "~".repeat(50_000));
    for (query, host, header, body, status) in [
        ("?a=[%3C]|{}", "[2001:db8::1]:80", "a: b", 0, 200),
        ("?<", "shop", "a: b", 0, 400),
        ("", "a:b:c", "a: b", 0, 400),
        ("", "shop", "content-length: 00000000000000000000", 0, 400),
        ("", "shop", &long, 0, 431),
        ("", "shop", "content-length: 65537", 65_537, 413),
    ] {
        let head =
            format!("GET /.well-known/jwks.json{query} HTTP/1.1\r\nhost: {host}\r\nconnection: close\r\n{header}");
        let answer = ask(shop, &format!("{head}\r\n\r\n{}", "x".repeat(body))).await?;
        ensure!(
            answer.starts_with(&format!("HTTP/1.1 {status}")),
            "not {status}: {answer}"
        );
    }
    Ok(())
}

fn request(method: &str, headers: &str) -> String {
    format!("{method} /mine HTTP/1.1\r\nhost: shop\r\nconnection: close\r\n{headers}\r\n\r\n")
}

async fn ask(shop: &Shop, request: &str) -> Result<String> {
    let gateways = shop.ready_pods("app.kubernetes.io/name=gateway").await?;
    let address = gateways.iter().find_map(address_of).context("no gateway is ready")?;
    ask_at(&address, request).await
}

async fn ask_at(address: &str, request: &str) -> Result<String> {
    let mut connection = TcpStream::connect(format!("{address}:{GATEWAY}")).await?;
    connection.write_all(request.as_bytes()).await?;
    let mut answer = String::new();
    connection.read_to_string(&mut answer).await?;
    Ok(answer)
}

/// Answers with the headers it got.
pub async fn echo(headers: HeaderMap, _: Bytes) -> String {
    let lines = headers
        .iter()
        .map(|(name, value)| (name, value.to_str().unwrap_or_default()));
    String::from_iter(lines.map(|(name, value)| format!("got {name}: {value}\n")))
}
