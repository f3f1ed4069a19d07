//! Links, addresses that change, second factors and locks. The stories follow the mails themselves.

use crate::shop::{PASSWORD, Shop, call, text};
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_user::commands::recover;
use shop_user::job::sweep::sweep;
use shop_user::link::Purpose::{self, ConfirmEmail, ResetPassword};
use shop_user::store::{directory, link};
use uuid::Uuid;

const ADA: &str = "ada@example.com";

impl Shop {
    async fn link(&self, user: Uuid, purpose: Purpose, email: &str) -> String {
        link::issue(&self.pools.of_user(user).unwrap().pool, user, purpose, email)
            .await
            .unwrap()
    }

    async fn reset(&self, token: &str) -> u16 {
        self.ask(
            "",
            "POST password-resets/confirmation",
            json!({"token": token, "new_password": PASSWORD}),
        )
        .await
        .status
    }

    async fn change_email(&self, user: Uuid, token: &str, to: &str) -> u16 {
        let asked = self
            .ask(
                token,
                "PUT me/email",
                json!({"email": to, "current_password": PASSWORD}),
            )
            .await;
        assert_eq!(asked.status, 202, "{asked:?}");
        let body = json!({"token": self.link(user, ConfirmEmail, to).await});
        self.ask(token, "POST me/email/confirmation", body).await.status
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_reset_link_ends_with_time_and_with_any_new_password_and_few_are_sent() {
    let shop = Shop::start().await;
    let (user, _) = shop.customer(ADA).await;
    let old = shop.link(user, ResetPassword, ADA).await;
    shop.execute(
        user,
        "update user_links set expires_at = expires_at - interval '1 hour'",
    )
    .await;
    let (one, other) = (
        shop.link(user, ResetPassword, ADA).await,
        shop.link(user, ResetPassword, ADA).await,
    );
    assert_eq!(
        [shop.reset(&old).await, shop.reset(&one).await, shop.reset(&other).await],
        [422, 204, 422]
    );
    for _ in 0..7 {
        assert_eq!(
            shop.ask("", "POST password-resets", json!({"email": ADA})).await.status,
            202
        );
    }
    assert_eq!(
        shop.count(
            user,
            "select count(*) from user_mails where user_id = $1 and kind = 'user.password_reset'"
        )
        .await,
        5
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_address_changes_to_another_shard_and_back() {
    let shop = Shop::start().await;
    let [old, new, taken, abandoned] = [0, 1, 1, 1].map(|shard| shop.two.email_in(shard));
    let (user, session) = shop.customer(&old).await;
    let token = text(&session["access_token"]);
    shop.register(&taken).await;
    assert_eq!(shop.change_email(user, &token, &taken).await, 409);
    assert_eq!(shop.change_email(user, &token, &new).await, 200);
    assert_eq!(shop.log_in(&new, PASSWORD).await.body["user_id"], json!(user));
    assert_eq!(shop.log_in(&old, PASSWORD).await.status, 401);
    assert_eq!(
        shop.reset(&shop.link(user, ResetPassword, &old).await).await,
        422,
        "a mail that was late"
    );
    assert_eq!(shop.change_email(user, &token, &old).await, 200);

    assert!(directory::claim_another(&shop.pools, &abandoned, user).await.unwrap());
    shop.execute(user, "update user_emails_to_release set created_at = now()")
        .await;
    for shard in shop.pools.all() {
        sweep(&shop.pools, &shard.pool).await.unwrap();
    }
    for (email, status) in [(old, 409), (taken, 409), (new, 201), (abandoned, 201)] {
        assert_eq!(shop.register(&email).await.status, status, "{email}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn spellings_of_an_address_and_of_a_password_are_one() {
    let shop = Shop::start().await;
    let body = json!({"email": "Jo\u{308}rg@xn--bcher-kva.example", "password": "cre\u{300}me caramel", "name": "J"});
    call("POST", "/api/v1/users").json(body).send(&shop.app).await;
    assert_eq!(shop.log_in("jörg@bücher.example", "crème caramel").await.status, 200);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_code_holds_once_outlasts_a_reset_and_cannot_be_guessed() {
    let shop = Shop::start().await;
    let (user, token) = shop.token_of(Role::Admin).await;
    let email = text(&shop.me(&token).await.body["email"]);
    let key = shop
        .ask(&token, "POST me/second-factor", json!({"current_password": PASSWORD}))
        .await;
    let (app, now) = (
        totp_rs::Totp::from_url(text(&key.body["url"])).unwrap(),
        shop_kit_token::now(),
    );
    let [first, next] = [now, now + 30].map(|time| json!(app.generate(time).to_string()));
    let mut codes = shop
        .ask(&token, "POST me/second-factor/confirmation", json!({"code": first}))
        .await
        .body;
    let codes = codes["recovery_codes"].take();
    assert_eq!(shop.reset(&shop.link(user, ResetPassword, &email).await).await, 204);
    let log_in = async |code: &Value| {
        let body = json!({"email": email, "password": PASSWORD, "code": code});
        call("POST", "/api/v1/sessions").json(body).send(&shop.app).await.status
    };
    assert_eq!(shop.log_in(&email, PASSWORD).await.kind(), "second-factor");
    assert_eq!(
        [log_in(&first).await, log_in(&next).await, log_in(&codes[0]).await],
        [401, 200, 200]
    );
    for _ in 0..5 {
        assert_eq!(log_in(&codes[0]).await, 401);
    }
    assert_eq!([log_in(&next).await, log_in(&codes[1]).await], [429, 200]);

    let link = recover(&shop.pools, &email).await.unwrap();
    assert_eq!(
        [
            log_in(&Value::Null).await,
            shop.reset(&link).await,
            log_in(&Value::Null).await
        ],
        [401, 204, 200]
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn support_locks_customers_but_no_staff() {
    let shop = Shop::start().await;
    let ((admin, _), (own, token)) = (shop.token_of(Role::Admin).await, shop.token_of(Role::Support).await);
    let (user, session) = shop.customer(ADA).await;
    let lock = async |method, id| shop.ask(&token, &format!("{method} {id}/lock"), json!({})).await.status;
    assert_eq!(
        [
            lock("PUT", admin).await,
            lock("PUT", own).await,
            lock("PUT", user).await
        ],
        [403, 409, 204]
    );
    assert_eq!(shop.me(&text(&session["access_token"])).await.status, 401);
    assert_eq!(
        [
            shop.log_in(ADA, PASSWORD).await.status,
            shop.log_in(ADA, "guessed").await.status
        ],
        [403, 401]
    );
    assert_eq!(shop.reset(&shop.link(user, ResetPassword, ADA).await).await, 422);
    assert_eq!(
        [lock("DELETE", user).await, shop.log_in(ADA, PASSWORD).await.status],
        [204, 200]
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_guest_is_deleted_after_a_year_and_an_account_is_not() {
    let shop = Shop::start().await;
    let (user, _) = shop.customer(ADA).await;
    shop.ask("", "POST guests", json!({"email": ADA, "name": "Ada"})).await;
    for deleted in [0, 1] {
        shop.execute(user, "update users set created_at = created_at - interval '7 months'")
            .await;
        for shard in shop.pools.all() {
            sweep(&shop.pools, &shard.pool).await.unwrap();
        }
        assert_eq!(
            shop.count(user, "select count(*) from users where id <> $1 and name = 'deleted'")
                .await,
            deleted
        );
    }
    assert_eq!(shop.log_in(ADA, PASSWORD).await.status, 200);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_admin_gives_a_stolen_account_back() {
    let shop = Shop::start().await;
    let ((user, session), (_, admin)) = (shop.customer(ADA).await, shop.token_of(Role::Admin).await);
    let thief = text(&session["access_token"]);
    assert_eq!(shop.change_email(user, &thief, "eve@example.com").await, 200);
    assert_eq!(
        shop.ask(&admin, &format!("POST {user}/recovery"), json!({"email": ADA}))
            .await
            .status,
        204
    );
    assert_eq!(
        [shop.me(&thief).await.status, shop.log_in(ADA, PASSWORD).await.status],
        [401, 401]
    );
    shop.reset(&shop.link(user, ResetPassword, ADA).await).await;
    assert_eq!(shop.log_in(ADA, PASSWORD).await.body["user_id"], json!(user));
}
