// Products as CSV files: see docs/import.md.

import { useSearchParams } from "wouter";
import { api, byId, data, type Schema, useData } from "../api";
import { download } from "../parts/download";
import { Field, Form, Tick, type Values } from "../parts/form";
import { Card, Loaded, Table, Title } from "../parts/page";
import { settings } from "../settings";
import { t } from "../text";

const refreshInterval = (it?: Schema["ProductImport"]) => (it?.remaining === 0 ? 0 : 1000);

export function Files() {
  const [query, setQuery] = useSearchParams();
  const [id, cursor] = [query.get("import"), query.get("cursor") ?? undefined];
  const progress = useData(!!id && ["import", id], () => data(api.GET("/products/imports/{id}", byId(id!))), { refreshInterval });

  async function send({ file, overwrite, dry_run }: Values) {
    const query = { currency: settings.currency, overwrite: !!overwrite, dry_run: !!dry_run };
    const begun = await data(
      api.POST("/products/imports", { params: { query }, body: file, bodySerializer: (it) => it, headers: { "content-type": "text/csv" } }),
    );
    setQuery({ import: begun.id });
  }

  async function fetchFile() {
    const { data, response } = await api.GET("/products/export", { params: { query: { cursor } }, parseAs: "blob" });
    download("products.csv", data!);
    const next = response.headers.get("link")?.match(/cursor=([^>&]+)/)?.[1];
    setQuery(next ? { cursor: next } : {}, { replace: true });
  }

  return (
    <>
      <Title>{t("Import and export")}</Title>
      <div className="cards">
        <Card title={t("Import")}>
          <Form submit={t("Start the import")} act={send}>
            <Field
              label={t("CSV file")}
              name="file"
              type="file"
              accept=".csv,text/csv"
              hint={t("With the columns of an export, or Shopify's.")}
            />
            <Tick name="overwrite">{t("Change products that exist")}</Tick>
            <Tick name="dry_run">{t("Only check the file")}</Tick>
          </Form>
        </Card>
        <Card title={t("Export")}>
          <p className="muted">{t("A large catalogue comes in several files.")}</p>
          <Form plain submit={cursor ? t("Download the next file") : t("Download products")} act={fetchFile} />
        </Card>
      </div>
      {id && (
        <Loaded from={progress}>
          {(it) => (
            <>
              <p className={it.failed ? "note bad" : "note"} role="status">
                {it.remaining
                  ? t("{count} to go.", { count: it.remaining })
                  : it.dry_run
                    ? t("Checked. Nothing was changed.")
                    : t("The import has ended.")}
              </p>
              <Table
                head={[t("Created"), t("Changed"), t("Unchanged"), t("Skipped"), t("Failed")]}
                rows={[[it.created, it.updated, it.unchanged, it.skipped, it.failed]]}
              />
              {it.errors.length > 0 && (
                <Table head={[t("Where"), t("Reason")]} rows={it.errors.map((error) => [error.pointer, error.detail])} />
              )}
              {it.ignored_columns.length > 0 && (
                <p className="muted">{t("Ignored columns: {names}", { names: it.ignored_columns.join(", ") })}</p>
              )}
            </>
          )}
        </Loaded>
      )}
    </>
  );
}
