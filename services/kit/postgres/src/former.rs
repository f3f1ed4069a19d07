//! Erases personal data in the schemas `shop_former_…`, in which an in-place restore keeps the previous data.
//! See docs/decisions/restore-in-place.md.

use crate::{StoreError, Transaction};

/// Returns a row for each such schema. A `do` block takes no parameters, so they are passed as settings.
const PREPARE: &str = "select set_config('shop.statements', $1::text[]::text, true), \
    set_config('shop.keys', $2::text[]::text, true) from pg_namespace where nspname ^@ 'shop_former_'";

const ERASE: &str = "do $$ declare former text; statement text; begin
    for former in select quote_ident(nspname) from pg_namespace where nspname ^@ 'shop_former_' loop
        foreach statement in array current_setting('shop.statements')::text[] loop
            begin
                execute replace(statement, 'FORMER.', former || '.') using current_setting('shop.keys')::text[];
            exception when syntax_error_or_access_rule_violation or integrity_constraint_violation or data_exception then
                raise warning 'personal data may remain in the schema %: %', former, sqlerrm;
            end;
        end loop;
    end loop;
end $$";

/// Runs the statements in order for each former schema. In a statement, `FORMER.` qualifies a table of that schema, and
/// `$1` is `keys` as `text[]`. A former schema is never migrated and may be damaged, so a statement that does not fit
/// its tables is skipped with a warning, and does not prevent the erasure of the live data.
pub async fn erase_in_former_schemas(
    transaction: &mut Transaction,
    statements: &[&str],
    keys: &[String],
) -> Result<(), StoreError> {
    let prepare = sqlx::query(PREPARE).bind(statements).bind(keys);
    if transaction.execute(prepare).await? > 0 {
        transaction.execute(ERASE).await?;
    }
    Ok(())
}
