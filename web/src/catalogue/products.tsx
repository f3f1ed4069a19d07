// Products as lists show them.

import { Link } from "wouter";
import { data, open, type Product, type Schema, useData } from "../api";
import { isOurs, Picture } from "../parts/Picture";
import { settings } from "../settings";
import { money, t } from "../text";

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

export function Tiles({ products }: { products: Product[] }) {
  for (const product of products) seen.set(product.id, product);
  return (
    <ul className="tiles">
      {products.map((product) => (
        <li key={product.id}>
          <Link href={`/products/${product.id}`} lang={product.language}>
            <Picture url={product.image_urls.find(isOurs)} sizes="(max-width: 48rem) 45vw, 280px" />
            {product.name}
          </Link>
          <Price product={product} />
        </li>
      ))}
    </ul>
  );
}

type Shelf = { title: string; of?: string; reason: Schema["Reason"]; read: () => Promise<{ data?: Schema["Recommendations"] }> };

/** A page does without it when it is empty or fails. */
export function Recommended({ title, of, reason, read }: Shelf) {
  const { data: products } = useData(["recommended", title, of], async () => {
    const ids = (await read()).data?.items.filter((it) => it.reason === reason).map((it) => it.product_id) ?? [];
    const found = (await productsById(ids)).filter((it) => it.status === "published");
    return found.sort((a, b) => ids.indexOf(a.id) - ids.indexOf(b.id)).slice(0, 4);
  });
  return (
    !!products?.length && (
      <section className="shelf">
        <h2>{title}</h2>
        <Tiles products={products} />
      </section>
    )
  );
}
