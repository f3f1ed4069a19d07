//! The statements of restores, on the tables that the services have in a shop with the databases `content` and `analytics`.

use super::{BRING, DESCRIPTIONS};
use shop_kit_testbed::Postgres;
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection, Row};
use std::path::Path;

const TRANSFER: &str = include_str!("../sql/transfer.sql");
/// What the product worker does once `content` has the texts.
const MOVE_TEXTS: &str =
    "update products set description = '', description_digest = sha256(convert_to(description, 'UTF8'))
    where description <> ''";
/// Each product's version and description. A text that is only in `content` is in brackets.
const PRODUCTS: &str = "select string_agg(concat_ws(' ', name, version, coalesce(nullif(description, ''),
        (select format('[%s]', it) from unnest(array['old', 'new']) as it where sha256(it::bytea) = description_digest))),
    ', ' order by name) from products";

struct Database(PgConnection);

impl Database {
    async fn of(services: &[&str]) -> Self {
        let url = Postgres::shared().await.unwrap().fresh_database().await.unwrap();
        let mut this = Self(PgConnection::connect(&url).await.unwrap());
        for service in services {
            let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../../services/{service}/migrations"));
            let mut files = Vec::from_iter(std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path()));
            files.sort();
            for file in files {
                this.run(&std::fs::read_to_string(file).unwrap()).await;
            }
        }
        this.run(&[BRING, DESCRIPTIONS].concat()).await;
        this
    }

    /// A catalogue with three products: `blank` has no description, and `edited` and `kept` have the same one.
    async fn with_products() -> Self {
        let mut this = Self::of(&["product"]).await;
        this.run(
            "delete from products; insert into products (id, name, description, price_minor, currency)
             select gen_random_uuid(), *, 1, 'EUR' from (values ('blank', ''), ('edited', 'old'), ('kept', 'old')) as given",
        )
        .await;
        this
    }

    async fn try_run(&mut self, statements: &str) -> Result<String, String> {
        let rows = self.0.fetch_all(AssertSqlSafe(statements)).await;
        let rows = rows.map_err(|error| error.to_string())?;
        let last = rows.last().and_then(|it| it.get_unchecked::<Option<String>, _>(0));
        Ok(last.unwrap_or_default())
    }

    async fn run(&mut self, statements: &str) -> String {
        self.try_run(statements).await.unwrap()
    }

    /// Stands for loading the table from a restore point of this moment.
    async fn load(&mut self, table: &str) {
        self.run(&format!(
            "create schema shop_rows; create table shop_rows.{table} as table {table}"
        ))
        .await;
    }

    /// Returns the numbers of added and changed rows.
    async fn restore(&mut self, table: &str, overwrite: &str) -> Result<String, String> {
        self.try_run(&format!(
            "select added || ' ' || changed from pg_temp.bring('shop_rows', '{table}',
                overwrite => pg_temp.prepare_descriptions('{table}', '{{{overwrite}}}'))"
        ))
        .await
    }

    async fn edit_and_move_texts(&mut self) {
        let edit = "insert into product_content_transfer (progress) values ('{}');
            update products set description = 'new' where name <> 'kept'";
        self.run(&format!("{edit}; {MOVE_TEXTS}; delete from product_content_pending"))
            .await;
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn descriptions_are_reset_from_a_point_before_or_after_their_transfer() {
    for (before_load, after_load, edited) in [
        ("", "alter table shop_rows.products drop description_digest", "old"),
        ("", "", "old"),
        (MOVE_TEXTS, "", "[old]"),
    ] {
        let mut catalog = Database::with_products().await;
        catalog.run(before_load).await;
        catalog.load("products").await;
        catalog.run(after_load).await;
        catalog.edit_and_move_texts().await;
        assert_eq!(catalog.restore("products", "name").await.unwrap(), "0 0");
        assert_eq!(catalog.restore("products", "description").await.unwrap(), "0 2");
        assert_eq!(
            catalog.run(PRODUCTS).await,
            format!("blank 2, edited 2 {edited}, kept 1 [old]")
        );
        let queued = catalog.run("select count(*) from product_content_pending").await;
        assert_eq!(queued == "1", edited == "old", "a restored text is moved again");
        assert_eq!(catalog.restore("products", "description").await.unwrap(), "0 0");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_point_before_the_transfer_returns_deleted_products_and_lost_texts() {
    let mut catalog = Database::with_products().await;
    catalog.load("products").await;
    catalog
        .run("alter table shop_rows.products drop description_digest")
        .await;
    catalog.edit_and_move_texts().await;
    catalog.run("delete from products where name = 'edited'").await;
    assert_eq!(catalog.restore("products", "").await.unwrap(), "1 0");
    assert_eq!(catalog.run(PRODUCTS).await, "blank 1 [new], edited 1 old, kept 1 [old]");
    assert_eq!(catalog.restore("products", "description_digest").await.unwrap(), "0 2");
    assert_eq!(catalog.run(PRODUCTS).await, "blank 2, edited 1 old, kept 2 old");

    // The table is like this when it has been recreated from that point.
    catalog.run("alter table products drop description_digest").await;
    let refusal = catalog.restore("products", "").await.unwrap_err();
    assert!(refusal.contains("choose a later point"), "{refusal}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_overwritten_revision_keeps_its_version() {
    let mut shard = Database::of(&["product/shards"]).await;
    let revision = "insert into content_revisions values (gen_random_uuid(), 1, 7, gen_random_uuid(), now(), '[]')";
    shard.run(revision).await;
    shard.load("content_revisions").await;
    shard.run("update content_revisions set changes = '[1]'").await;
    assert_eq!(shard.restore("content_revisions", "changes").await.unwrap(), "0 1");
    assert_eq!(
        shard
            .run("select version || changes::text from content_revisions")
            .await,
        "7[]"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_point_from_before_a_transfer_is_not_restored_in_place() {
    let mut catalog = Database::of(&["product", "recommendation"]).await;
    catalog.run("create schema shop_restored").await;
    for (table, row, database) in [
        ("product_content_transfer", "(progress) values ('{}')", "content"),
        ("recommendation_transfer", "default values", "analytics"),
    ] {
        catalog.run(TRANSFER).await;
        catalog.run(&format!("insert into {table} {row}")).await;
        for load in [
            format!("create table shop_restored.{table} (like {table})"),
            format!("insert into shop_restored.{table} table {table}"),
        ] {
            let refusal = catalog.try_run(TRANSFER).await.unwrap_err();
            assert!(refusal.contains(&format!("{database} after this point")), "{refusal}");
            catalog.run(&load).await;
        }
    }
    catalog.run(TRANSFER).await;
}
