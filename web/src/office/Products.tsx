import { Link } from "wouter";
import { api, data, type Product, readAgain, type Schema, useData } from "../api";
import { type Item, itemsOf, optionsOf } from "../catalogue/products";
import { Field, Form, type Values } from "../parts/form";
import { Card, Loaded, Paged, Table, Title } from "../parts/page";
import { Picture } from "../parts/Picture";
import { money, t } from "../text";
import { productStatuses } from "../text/words";
import { Finder, useFinder } from "./fields";

const IDS_AT_ONCE = 100;

async function levels(ids: string[]): Promise<Schema["Stock"][]> {
  if (!ids.length) return [];
  const { items } = await data(api.GET("/stock", { params: { query: { ids: ids.slice(0, IDS_AT_ONCE).join() } } }));
  return [...items, ...(await levels(ids.slice(IDS_AT_ONCE)))];
}

/** What was never stocked is not found. */
const exactly = (product_id: string) =>
  data(api.GET("/stock/{product_id}", { params: { path: { product_id } } })).catch((it) =>
    it.status === 404 ? { on_hand: 0, reserved: 0 } : Promise.reject(it),
  );

export function Products() {
  const { find, status } = useFinder<Schema["ProductStatus"]>();
  async function read(cursor?: string) {
    const all = await data(api.GET("/products/all", { params: { query: find ? { sku: find } : { status, cursor } } }));
    return find && !all.items.length ? data(api.GET("/products", { params: { query: { q: find, cursor } } })) : all;
  }
  return (
    <>
      <div className="row">
        <div className="grow">
          <Title>{t("Products")}</Title>
        </div>
        <Link className="button" href="/office/products/new">
          {t("New product")}
        </Link>
      </div>
      <Finder label={t("SKU, or name if published")} statuses={{ "": t("All"), ...productStatuses() }} />
      <Paged name={["all", find, status]} read={read}>
        {(products) => <List products={products} />}
      </Paged>
    </>
  );
}

function List({ products }: { products: Product[] }) {
  const ids = products.flatMap(itemsOf).map((it) => it.id);
  const stock = useData(["levels", ids], () => levels(ids)).data;
  const words = { none: t("Sold out"), low: "1–9", medium: "10–99", high: "100+" };
  const levelsOf = (product: Product) =>
    new Set(stock?.filter((it) => itemsOf(product).some(({ id }) => id === it.product_id)).map((it) => words[it.level]));
  const row = (it: Product) => [
    <Link className="line" href={`/office/products/${it.id}`}>
      <Picture url={it.image_urls[0]} />
      {it.name}
    </Link>,
    <span className={`badge ${it.status}`}>{productStatuses()[it.status]}</span>,
    money(it.price_minor, it.currency),
    [...levelsOf(it)].join(", "),
  ];
  return <Table head={[t("Product"), t("Status"), t("Price"), t("Stock")]} rows={products.map(row)} />;
}

export function Stock({ product }: { product: Product }) {
  const ids = itemsOf(product).map((it) => it.id);
  const counted = useData(["counted", ids], () => Promise.all(ids.map(exactly)));
  const book =
    (item: Item) =>
    async ({ reason, ...values }: Values, key: string) => {
      const [params, quantity] = [{ path: { product_id: item.id }, header: { "idempotency-key": key } }, Number(values.quantity)];
      if (quantity > 0 && !reason) await api.POST("/stock/{product_id}/restocks", { params, body: { quantity } });
      else await api.POST("/stock/{product_id}/adjustments", { params, body: { quantity, reason } });
      await readAgain("counted");
    };
  return (
    <Card title={t("Stock")}>
      <Loaded from={counted}>
        {(stock) =>
          itemsOf(product).map((item, at) => (
            <Form key={item.id} plain clears submit={t("Change stock")} act={book(item)}>
              <p role="status">
                <b>{optionsOf(item)}</b>{" "}
                {t("{count} on hand, {reserved} reserved", {
                  count: stock[at].on_hand ?? "?",
                  reserved: stock[at].reserved ?? "?",
                })}
              </p>
              <div className="columns">
                <Field label={t("Add (or − to take)")} name="quantity" type="number" />
                <Field label={t("Reason, if taken")} name="reason" required={false} />
              </div>
            </Form>
          ))
        }
      </Loaded>
    </Card>
  );
}
