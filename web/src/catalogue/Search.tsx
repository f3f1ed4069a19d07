// A list of products with its facets. Every choice is in the address.

import { useEffect } from "react";
import { Link, Redirect, useSearchParams } from "wouter";
import { data, open, type Schema, useData } from "../api";
import { Field, Tick } from "../parts/form";
import { Failed, Title, Waiting } from "../parts/page";
import { settings } from "../settings";
import { locale, money, t } from "../text";
import { attribute } from "../text/words";
import { Tiles, useCategories } from "./products";

const FILTERS = ["category", "brand", "attributes", "price"];
const MOST_VALUES = 8;

function queryOf(choices: URLSearchParams) {
  const one = (name: string) => choices.get(name) || undefined;
  const list = (name: string) =>
    choices
      .getAll(name)
      .map((it) => it.replace(/[\\, ]/g, "\\$&"))
      .join() || undefined;
  const [min_price, max_price] = one("price")?.split("-").map(Number) ?? [];
  const filters = { category: one("category"), brand: list("brand"), attributes: list("attributes"), min_price, max_price };
  return { q: one("q"), ...filters, sort: one("sort") as "newest", cursor: one("cursor"), limit: 24, facets: true };
}

export function Search() {
  const [choices, setChoices] = useSearchParams();
  const query = queryOf(choices);
  const found = useData(["search", query], () => data(open.GET("/products", { params: { query } })), { keepPreviousData: true });
  // Several brands can be chosen, so theirs are counted without that choice.
  const wider = { ...query, brand: undefined, cursor: undefined };
  const allBrands = useData(!!query.brand && ["search", wider], () => data(open.GET("/products", { params: { query: wider } }))).data
    ?.facets?.brands;
  const categories = useCategories().flatMap((it) => [it, ...it.children]);
  const category = (slug: string) => categories.find((it) => it.slug === slug)?.name ?? slug;
  useEffect(() => void (query.cursor && document.querySelector("h1")?.focus()), [query.cursor]);
  const changed = (name: string, values: string[]) =>
    new URLSearchParams([...[...choices].filter(([it]) => it !== name && it !== "cursor"), ...values.map((it) => [name, it])]);

  function toggle(name: string, value: string) {
    const had = choices.getAll(name);
    const others = ["brand", "attributes"].includes(name) ? had.filter((it) => it !== value) : [];
    setChoices(changed(name, had.includes(value) ? others : [...others, value]));
  }

  function titleOf(name: string, value: string) {
    if (name === "category") return category(value);
    if (name !== "price") return name === "brand" ? value : value.replace(/.*?:/, "");
    const [from, to] = value.split("-").map((it) => money(Number(it)));
    return to ? `${from} – ${to}` : t("from {price}", { price: from });
  }

  const facet = (title: string, name: string, counts: Schema["FacetCount"][]) =>
    counts.length > 0 && (
      <fieldset key={title}>
        <legend>{title}</legend>
        {counts.slice(0, MOST_VALUES).map(({ value, count }) => (
          <Tick key={value} checked={choices.getAll(name).includes(value)} onChange={() => toggle(name, value)}>
            <span className="grow">{titleOf(name, value)}</span> <small className="muted">{count}</small>
          </Tick>
        ))}
      </fieldset>
    );

  if (found.error?.status === 400 && query.cursor) return <Redirect replace href={`/search?${changed("cursor", [])}`} />;
  if (found.error) return <Failed problem={found.error} retry={() => found.mutate()} />;
  if (!found.data) return <Waiting />;
  const { items, facets, next_cursor, fallback_category } = found.data;
  // The catalogue sorts and filters by a product's own currency.
  const hasPrices = items.every((it) => it.currency === settings.currency);
  const bands = facets?.prices
    .filter((it) => it.count && hasPrices)
    .map((it) => ({ count: it.count, value: `${it.from_minor}${it.below_minor ? `-${it.below_minor - 1}` : ""}` }));
  const orders = {
    ...(query.q && { relevance: t("Best match") }),
    newest: t("Newest first"),
    price_asc: t("Lowest price"),
    price_desc: t("Highest price"),
  };
  const count = `${facets?.estimated ? "≈ " : ""}${facets?.total.toLocaleString(locale)}`;
  return (
    <>
      <div className="row inline">
        <div className="grow">
          <Title>
            {query.q ? t("Results for “{words}”", { words: query.q }) : query.category ? category(query.category) : t("All products")}
          </Title>
          <p className="muted" role="status">
            {facets && (facets.total === 1 ? t("1 product") : t("{count} products", { count }))}
          </p>
        </div>
        <Field
          label={t("Sort by")}
          options={orders}
          value={query.sort ?? Object.keys(orders)[0]}
          onChange={(event) => toggle("sort", event.target.value)}
        />
      </div>
      {fallback_category && <p className="note">{t("Search is busy, so these are from a category that fits.")}</p>}
      <div className="row">
        {[...choices]
          .filter(([name]) => FILTERS.includes(name))
          .map(([name, value]) => (
            <button
              key={name + value}
              className="plain small"
              aria-label={t("Remove {name}", { name: titleOf(name, value) })}
              onClick={() => toggle(name, value)}
            >
              {titleOf(name, value)} ×
            </button>
          ))}
      </div>
      {!items.length && <p className="note">{t("Nothing was found. Try fewer words or filters.")}</p>}
      <div className="results" hidden={!items.length}>
        <details open={matchMedia("(min-width: 48.01rem)").matches}>
          <summary>{t("Filters")}</summary>
          {facet(t("Categories"), "category", facets?.categories ?? [])}
          {facet(t("Price"), "price", bands ?? [])}
          {facet(t("Brand"), "brand", allBrands ?? facets?.brands ?? [])}
          {Object.entries(facets?.attributes ?? {}).map(([key, counts]) =>
            facet(
              attribute(key),
              "attributes",
              counts.map((it) => ({ ...it, value: `${key}:${it.value}` })),
            ),
          )}
        </details>
        <div className="stack" aria-busy={found.isLoading}>
          <Tiles products={items} />
          <div className="row">
            {query.cursor && (
              <Link className="button plain" href={`/search?${changed("cursor", [])}`}>
                {t("First page")}
              </Link>
            )}
            {next_cursor && !found.isLoading && (
              <Link className="button plain" href={`/search?${changed("cursor", [next_cursor])}`}>
                {t("Next page")}
              </Link>
            )}
          </div>
        </div>
      </div>
    </>
  );
}
