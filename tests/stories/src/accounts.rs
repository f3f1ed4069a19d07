//! People and their accounts.

use crate::{PASSWORD, Stage, checkout, customer, id, log_in, payment, refused, register, status, units};
use serde_json::json;

/// The account may as well be that of a stranger who was first with the address.
#[rustfmt::skip]
pub async fn forgot_password(stage: &Stage<'_>) {
    let Stage { nobody, mails, .. } = stage;
    let (stranger, email) = customer(nobody).await;
    stranger.does("POST users/me/addresses", checkout(0, json!({}))["ship_to"].take(), json!({})).await;
    stranger.does("PUT users/me/email", json!({"email": format!("x{email}"), "current_password": PASSWORD}), status(202)).await;
    stranger.does("POST users/me/second-factor", json!({"current_password": PASSWORD}), status(409)).await;
    assert!(!mails.mail(&email, "Welcome to Tea").await.contains("Hello Ada"), "the stranger has chosen that name");

    for address in [&email, "nobody@example.com"] {
        nobody.does("POST users/password-resets", json!({"email": address}), status(202)).await;
    }
    let (call, reset) = ("POST users/password-resets/confirmation", |token| json!({"token": token, "new_password": "a new password"}));
    let (welcome, token) = (mails.token(&email, "confirm-email").await, mails.token(&email, "reset-password").await);
    (stage.turning_point)().await;
    nobody.does(call, reset(&welcome), refused("/token")).await;
    nobody.does(call, reset(&token), status(204)).await;
    nobody.does(call, reset(&token), refused("/token")).await;

    for path in ["users/me", "orders", "payments"] {
        stranger.sees(path, status(401)).await;
    }
    nobody.does("POST sessions", json!({"email": email, "password": PASSWORD}), status(401)).await;
    let owner = log_in(nobody, &email, "a new password").await;
    owner.sees("users/me/export", json!({"account": {"email_verified": true, "pending_email": null}, "addresses": [], "sessions": [{}]})).await;
    mails.mail(&email, "has a new password").await;
}

#[rustfmt::skip]
pub async fn guest_registers_and_leaves(stage: &Stage<'_>) {
    let Stage { nobody, admin, mails, .. } = stage;
    let email = format!("{}@example.com", uuid::Uuid::new_v4().simple());
    let guest = nobody.becomes("POST users/guests", json!({"email": email, "name": "Ada"})).await;
    let ((sent, cup), (open, _)) = (stage.buy(&guest).await, stage.buy(&guest).await);
    register(nobody, &email).await;
    let link = json!({"token": mails.token(&email, "confirm-email").await});
    (stage.turning_point)().await;
    let ada = log_in(nobody, &email, PASSWORD).await;
    admin.sees(&format!("users?email={email}"), json!({"items": [{"guest": false}, {"guest": true}]})).await;
    guest.does("POST users/me/email/confirmation", link.clone(), refused("/token")).await;
    let account = id(&ada.does("POST users/me/email/confirmation", link, json!({"email_verified": true})).await);
    ada.sees("orders", json!({"items": [{"id": open}, {"id": sent}]})).await;
    payment(&ada, sent, json!({"user_id": account})).await;

    admin.does(&format!("POST orders/{sent}/ship"), json!({}), json!({})).await;
    ada.does("DELETE users/me", json!({}), status(204)).await;
    ada.does("POST orders", checkout(1000, json!({"lines": units(cup, 1)})), status(401)).await;
    admin.sees(&format!("orders/{sent}"), json!({"ship_to": null, "total_minor": 3000})).await;
    admin.sees(&format!("fulfillments/{open}"), json!({"ship_to": {"country": "DE"}})).await;
    admin.sees(&format!("users?email={email}"), json!({"items": []})).await;
}
