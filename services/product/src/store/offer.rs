//! Reads everything that a checkout needs from the catalogue, in one statement.

use crate::store::pricing::MARKET;
use crate::store::product::{self, COLUMNS};
use shop_contract::api::pricing::{Market, OTHER_COUNTRIES, Voucher, VoucherTerms};
use shop_contract::api::product::CatalogProduct;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use std::time::Duration;
use uuid::Uuid;

#[derive(Clone, Copy)]
pub struct Wanted<'a> {
    /// Of products or variants.
    pub ids: &'a [Uuid],
    pub country: Option<&'a str>,
    pub voucher: Option<&'a str>,
}

#[derive(Default)]
pub struct Offered {
    /// The products that have one of the IDs, or a variant with one. Drafts are left out, and descriptions can be missing.
    pub products: Vec<CatalogProduct>,
    /// The market of the country, or else the market of all other countries.
    pub market: Option<Market>,
    /// The country under which that market is stored.
    pub market_country: Option<String>,
    pub voucher: Option<Voucher>,
    /// The age of the last commit that the server has replayed, or `None` if it has replayed none since it started. It
    /// has no meaning on a primary.
    pub staleness: Option<Duration>,
}

impl Offered {
    /// Whether every ID, the voucher and the right market were found. A country need not have a market, but only
    /// `markets`, the countries that have one on the primary, can show that it has none.
    pub fn has_all(&self, wanted: Wanted<'_>, markets: Option<&[String]>) -> bool {
        let has_market = wanted.country.is_none_or(|country| {
            let lacks = |country: &str| markets.is_some_and(|markets| markets.iter().all(|it| it != country));
            match self.market_country.as_deref() {
                Some(found) => found == country || lacks(country),
                None => lacks(country) && lacks(OTHER_COUNTRIES),
            }
        });
        let has = |id: &Uuid| {
            let mut products = self.products.iter();
            products.any(|product| product.id == *id || product.variants.iter().any(|variant| variant.id == *id))
        };
        has_market && wanted.ids.iter().all(has) && (wanted.voucher.is_none() || self.voucher.is_some())
    }
}

pub async fn find(pool: &Pool, Wanted { ids, country, voucher }: Wanted<'_>) -> Result<Offered, StoreError> {
    // `(select $1)` hides the number of IDs from the planner, which would otherwise plan every execution again.
    let select = format!(
        "/* select products */ select market, market_country, voucher_id, code, terms, product.*, \
             extract(epoch from clock_timestamp() - pg_last_xact_replay_timestamp())::double precision as staleness \
         from (select) as one \
         left join (select {MARKET} as market, country as market_country from product_markets \
             where $2 is not null and country in ($2, $3) order by country = $3 limit 1) as market on true \
         left join (select id as voucher_id, code, terms from product_vouchers where code = $4) as voucher on true \
         left join (select {COLUMNS} from products where deleted_at is null and status <> 'draft' \
             and id = any((select $1) || array(select product_id from product_items where id = any((select $1)::uuid[]))) \
         ) as product on true"
    );
    let select = sqlx::query(AssertSqlSafe(select)).bind(ids);
    let select = select.bind(country).bind(OTHER_COUNTRIES).bind(voucher);
    let mut rows = pool.fetch_all(select, read).await?.into_iter();
    let mut offered = rows.next().unwrap_or_default();
    offered.products.extend(rows.flat_map(|row| row.products));
    Ok(offered)
}

/// Every row has the market and the voucher. If no product was found, there is one row without a product.
fn read(row: &PgRow) -> sqlx::Result<Offered> {
    let (id, market): (Option<Uuid>, Option<Json<Market>>) = (row.try_get("id")?, row.try_get("market")?);
    let voucher = match row.try_get::<Option<Json<VoucherTerms>>, _>("terms")? {
        Some(Json(terms)) => Some(Voucher {
            id: row.try_get("voucher_id")?,
            code: row.try_get("code")?,
            terms,
        }),
        None => None,
    };
    let staleness: Option<f64> = row.try_get("staleness")?;
    Ok(Offered {
        staleness: staleness.map(|seconds| Duration::try_from_secs_f64(seconds).unwrap_or_default()),
        products: Vec::from_iter(id.map(|_| product::read(row)).transpose()?.map(|it| it.product)),
        market: market.map(|Json(market)| market),
        market_country: row.try_get("market_country")?,
        voucher,
    })
}
