// Products as lists show them.

import { useEffect, useRef } from "react";
import { Link } from "wouter";
import { data, open, type Product, type Schema, useData } from "../api";
import { isOurs, Picture } from "../parts/Picture";
import { settings } from "../settings";
import { money, t } from "../text";
import { note } from "./clicks";

/** What is priced, stocked and ordered: a variant, or a product that has none. */
export type Item = Schema["Variant"] & { id: string };

export const itemsOf = (product: Product) => (product.variants.length ? product.variants : [{ ...product, options: {} }]) as Item[];
export const optionsOf = (item: Item) => Object.values(item.options).join(" / ");
export const isSold = (product: Product) => ["published", "unlisted"].includes(product.status);

/** In the storefront's currency, if it has one in that. */
export const priceOf = (product: Product, item: Item | Product) =>
  product.currency === settings.currency ? item.price_minor : item.other_prices?.[settings.currency];

/** Those that lists have brought: their pages open at once, and offline. */
export const seen = new Map<string, Product>();

export const useCategories = () =>
  useData(["categories"], () => data(open.GET("/categories")), { dedupingInterval: 60_000 }).data?.items ?? [];

export const productsById = async (ids: string[]) =>
  ids.length ? (await data(open.GET("/products", { params: { query: { ids: [...new Set(ids)].join() } } }))).items : [];

export function Price({ product, item }: { product: Product; item?: Item }) {
  const shown = item ?? product;
  const price = priceOf(product, shown);
  if (price === undefined) return <p className="muted">{t("Not available")}</p>;
  const before = product.currency === settings.currency && shown.compare_at_minor;
  const varies = !item && product.variants.some((it) => it.price_minor !== product.price_minor);
  return (
    <p className="price">
      <b className={before ? "wrong" : ""}>{varies ? t("from {price}", { price: money(price) }) : money(price)}</b>{" "}
      {!!before && (
        <s className="muted">
          <span className="spoken">{t("instead of")} </span>
          {money(before)}
        </s>
      )}
      {!!before && shown.prior_price_minor != null && (
        <small className="muted">{t("Lowest price of the 30 days before: {price}", { price: money(shown.prior_price_minor) })}</small>
      )}
    </p>
  );
}

export function Tiles({ products, onOpen }: { products: Product[]; onOpen?: (at: number) => void }) {
  for (const product of products) seen.set(product.id, product);
  return (
    <ul className="tiles">
      {products.map((product, at) => (
        <li key={product.id}>
          <Link href={`/products/${product.id}`} lang={product.language} onClickCapture={() => onOpen?.(at)}>
            <Picture url={product.image_urls.find(isOurs)} sizes="(max-width: 48rem) 45vw, 280px" />
            {product.name}
          </Link>
          <Price product={product} />
        </li>
      ))}
    </ul>
  );
}

type Shelf = { title: string; of?: string; bestSellers?: boolean; read: () => Promise<{ data?: Schema["Recommendations"] }> };

/** A page does without it when it is empty or fails. */
export function Recommended({ title, of, bestSellers = false, read }: Shelf) {
  const { data: items } = useData(["recommended", title, of], async () => {
    const all = (await read()).data?.items.filter((it) => (it.reason === "best_seller") === bestSellers) ?? [];
    const found = (await productsById(all.map((it) => it.product_id))).filter((it) => it.status === "published");
    return all
      .flatMap(({ product_id, reason }) => found.filter((it) => it.id === product_id).map((product) => ({ product, reason })))
      .slice(0, 4);
  });
  const shelf = useRef<HTMLElement>(null);
  const entries = items?.map(({ product, reason }) => ({ product_id: product.id, reason })) ?? [];
  useEffect(() => {
    const observer = new IntersectionObserver((changes) => {
      if (!changes.some((it) => it.isIntersecting)) return;
      observer.disconnect();
      for (const entry of entries) note("shown", entry);
    });
    if (shelf.current) observer.observe(shelf.current);
    return () => observer.disconnect();
  }, [items]);
  return (
    !!items?.length && (
      <section className="shelf" ref={shelf}>
        <h2>{title}</h2>
        <Tiles products={items.map((it) => it.product)} onOpen={(at) => note("clicked", entries[at])} />
      </section>
    )
  );
}
