// Synonyms, and the search engine's index: see docs/search.md.

import { Link } from "wouter";
import { api, data, type Schema, useData } from "../api";
import { Field, Form, type Values } from "../parts/form";
import { Card, Loaded, Title } from "../parts/page";
import { t } from "../text";

const states = (): Record<Schema["SearchIndexState"], string> => ({
  off: t("This shop has no search engine."),
  missing: t("There is no index yet."),
  unavailable: t("The search engine does not answer."),
  behind: t("The index is behind."),
  current: t("The index is up to date."),
});

const split = (text: string, at: string) => text.split(at).flatMap((part) => part.trim() || []);

export function SearchSettings() {
  const synonyms = useData(["synonyms"], () => data(api.GET("/products/search/synonyms")));
  const index = useData(["search index"], () => data(api.GET("/products/search/index")), { refreshInterval: 3000 });
  const rebuild = async () => index.mutate(await data(api.PUT("/products/search/rebuild")));

  async function save(values: Values) {
    const groups = split(values.groups, "\n").map((line) => split(line, ","));
    await synonyms.mutate(await data(api.PUT("/products/search/synonyms", { body: { groups } })));
  }

  return (
    <>
      <Title>{t("Search")}</Title>
      <div className="cards">
        <Card title={t("Synonyms")}>
          <Loaded from={synonyms}>
            {({ groups }) => (
              <Form submit={t("Save")} done={t("Saved.")} act={save}>
                <Field
                  label={t("Words that mean the same")}
                  name="groups"
                  rows={12}
                  required={false}
                  defaultValue={groups.map((terms) => terms.join(", ")).join("\n")}
                  hint={t("One group on each line, such as: sofa, couch")}
                />
              </Form>
            )}
          </Loaded>
        </Card>
        <Card title={t("Index")}>
          <Loaded from={index}>
            {(it) => (
              <>
                <p className="note" role="status">
                  {states()[it.state]} {it.state !== "current" && t("Customers get the basic search, without synonyms.")}{" "}
                  {it.rebuilding && t("A new index is being built.")}
                </p>
                {it.products != null && (
                  <p>{t("Products: {count}. Pending changes: {pending}.", { count: it.products, pending: it.pending })}</p>
                )}
                {it.refused.map((id) => (
                  <p key={id}>
                    <Link href={`/office/products/${id}`}>{t("Refused by the search engine: {id}", { id })}</Link>
                  </p>
                ))}
                {it.set_aside && <p className="muted">{t("Index set aside: {name}", { name: it.set_aside })}</p>}
                {it.state !== "off" && <Form plain submit={t("Rebuild the index")} disabled={it.rebuilding} act={rebuild} />}
              </>
            )}
          </Loaded>
        </Card>
      </div>
    </>
  );
}
