import { useEffect, useState } from "react";
import { Link } from "wouter";
import { byId, data, open, type Product, useData } from "../api";
import { add } from "../cart/cart";
import { Form } from "../parts/form";
import { Loaded, Title } from "../parts/page";
import { isOurs, Picture } from "../parts/Picture";
import { t } from "../text";
import { attribute } from "../text/words";
import { note } from "./clicks";
import { isSold, type Item, itemsOf, Price, priceOf, Recommended, seen } from "./products";

export function ProductPage({ id }: { id: string }) {
  const found = useData(["product", id], () => data(open.GET("/products/{id}", byId(id))), { fallbackData: seen.get(id) });
  const shown = found.data?.id;
  useEffect(() => void (shown && note("viewed", shown)), [shown]);
  const others = () => open.GET("/recommendations/bought-together/{product_id}", { params: { path: { product_id: id } } });
  return (
    <Loaded from={found}>
      {(product) => (
        <>
          <div className="product">
            <Gallery product={product} />
            <div className="stack">
              {product.brand && <Link href={`/search?${new URLSearchParams({ brand: product.brand })}`}>{product.brand}</Link>}
              <Title lang={product.language}>{product.name}</Title>
              <Offer product={product} />
              <p className="prose" lang={product.language}>
                {product.description}
              </p>
              <dl className="sums">
                {Object.entries(product.attributes).map(([key, value]) => (
                  <div key={key}>
                    <dt className="muted">{attribute(key)}</dt>
                    <dd>{value}</dd>
                  </div>
                ))}
              </dl>
            </div>
          </div>
          <Recommended title={t("You may also like")} of={id} read={others} />
        </>
      )}
    </Loaded>
  );
}

function Gallery({ product }: { product: Product }) {
  const [shown, show] = useState(0);
  const urls = product.image_urls.filter(isOurs);
  return (
    <div className="stack">
      <Picture url={urls[shown]} alt={product.name} sizes="(max-width: 48rem) 92vw, 560px" eager />
      <div className="row">
        {urls.length > 1 &&
          urls.map((url, at) => (
            <button
              key={at}
              className="thumb"
              aria-pressed={at === shown}
              aria-label={t("Picture {number}", { number: at + 1 })}
              onClick={() => show(at)}
            >
              <Picture url={url} />
            </button>
          ))}
      </div>
    </div>
  );
}

function Offer({ product }: { product: Product }) {
  const items = itemsOf(product);
  const ids = items.map((it) => it.id).join();
  const stock = useData(["stock", ids], () => data(open.GET("/stock", { params: { query: { ids } } }))).data;
  // While the stock is unknown it can be put into the cart: the checkout decides.
  const levelOf = (item: Item) => stock && (stock.items.find((it) => it.product_id === item.id)?.level ?? "none");
  const [chosen, choose] = useState<string>();
  const item = items.find((it) => it.id === chosen) ?? items.find((it) => levelOf(it) !== "none") ?? items[0];
  const shared = (other: Item) => Object.keys(item.options).filter((key) => other.options[key] === item.options[key]).length;
  const nearest = (key: string, value: string) => items.filter((it) => it.options[key] === value).sort((a, b) => shared(b) - shared(a))[0];
  const level = levelOf(item);
  if (!isSold(product)) return <p className="note">{t("No longer sold")}</p>;
  return (
    <>
      <Price product={product} item={item} />
      <Form
        submit={t("Add to cart")}
        act={() => add(product, item).then(() => note("added_to_cart", product.id))}
        disabled={level === "none" || priceOf(product, item) === undefined}
        done={
          <>
            {t("It is in your cart.")} <Link href="/cart">{t("Go to cart")}</Link>
          </>
        }
      >
        {Object.keys(item.options).map((key) => (
          <fieldset key={key} className="row options">
            <legend>{attribute(key)}</legend>
            {[...new Set(items.map((it) => it.options[key]))].map((value) => (
              <label key={value} className={levelOf(nearest(key, value)) === "none" ? "gone" : ""}>
                <input
                  type="radio"
                  name={`option-${key}`}
                  checked={item.options[key] === value}
                  onChange={() => choose(nearest(key, value).id)}
                />
                {value}
              </label>
            ))}
          </fieldset>
        ))}
        <p role="status" className={`level ${level === "none" ? "wrong" : ""}`}>
          {level && (level === "none" ? t("Sold out") : level === "low" ? t("Only a few left") : t("In stock"))}
        </p>
      </Form>
    </>
  );
}
