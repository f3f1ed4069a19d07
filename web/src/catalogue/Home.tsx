import { Link } from "wouter";
import { api, data, open, useData } from "../api";
import { session } from "../api/session";
import { Loaded, Title } from "../parts/page";
import { isOurs, Picture } from "../parts/Picture";
import { settings } from "../settings";
import { t } from "../text";
import { Recommended, Tiles } from "./products";

export function Home() {
  const me = session.use();
  const newest = useData(["newest"], () => data(open.GET("/products", { params: { query: { limit: 11 } } })));
  const pictures = new Set(newest.data?.items.map((it) => it.image_urls.find(isOurs)).filter(isOurs));
  return (
    <>
      <section className="hero">
        <div className="stack">
          <Title>{t("Welcome to {name}", { name: settings.name })}</Title>
          <p>{t("See what is new, and what others like best. You need no account to order.")}</p>
          <Link className="button" href="/search">
            {t("Browse all products")}
          </Link>
        </div>
        <div className="collage">
          {[...pictures].slice(-3).map((url) => (
            <Picture key={url} url={url} sizes="200px" />
          ))}
        </div>
      </section>
      <section className="shelf">
        <h2>{t("New in")}</h2>
        <Loaded from={newest}>
          {({ items }) => (items.length ? <Tiles products={items.slice(0, 8)} /> : <p>{t("Nothing so far.")}</p>)}
        </Loaded>
      </section>
      {me && <Recommended title={t("For you")} read={() => api.GET("/recommendations/for-you")} />}
      <Recommended title={t("Best sellers")} bestSellers read={() => open.GET("/recommendations/best-sellers")} />
    </>
  );
}
