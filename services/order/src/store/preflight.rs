//! What a checkout reads first: whether its session still exists, and its cart.

use crate::store::cart;
use shop_contract::api::OrderLine;
use shop_kit_http::ApiError;
use shop_kit_idempotency::Preflight;
use shop_kit_token::session_ended;
use sqlx::AssertSqlSafe;
use uuid::Uuid;

/// Reads the cart of the customer `cart_of`, which is empty if the customer has none. Returns `None` if there is neither
/// a session to check nor a cart to read.
pub fn of_checkout(
    session: Option<Uuid>,
    cart_of: Option<Uuid>,
) -> Result<Option<Preflight<Vec<OrderLine>>>, ApiError> {
    let allowed = match (session, cart_of) {
        (None, None) => return Ok(None),
        (None, Some(_)) => "true",
        (Some(_), _) => "exists (select from user_sessions where id = $1)",
    };
    let select = format!(
        "select {allowed} as allowed, coalesce(products, '{{}}') as products, coalesce(quantities, '{{}}') as quantities \
         from (select) as one left join carts on user_id = $2"
    );
    let query = sqlx::query(AssertSqlSafe(select)).bind(session).bind(cart_of);
    Preflight::new(query, cart::read, session_ended).map(Some)
}
