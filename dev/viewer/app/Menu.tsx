import { Icon, type IconName, useTheme2 } from "@grafana/ui";
import type { ReactNode } from "react";
import { Search } from "./controls";
import { shortTitle } from "./dashboard/DashboardPage";
import { linkTo, navigate, setParameters } from "./location";
import { useLoaded, useView } from "./view";

const ICONS: Record<string, IconName> = {
  "shop-overview": "home-alt",
  "shop-checkout": "credit-card",
  "shop-gateway": "signin",
  "shop-services": "cube",
  "shop-shards": "layer-group",
  "shop-databases": "database",
  "shop-redis": "bolt",
  "shop-messages": "envelope",
  "shop-capacity": "tachometer-fast",
  "shop-operator": "cog",
};

function ShopPicker() {
  const { site, stores } = useView();
  const names = [stores.of, ...site.shops].map(({ namespace, shop }) => `${namespace} / ${shop}`);
  const select = ([namespace, shop]: string[]) => setParameters({ "var-namespace": namespace, "var-shop": shop });
  return (
    <select aria-label="Shop" value={names[0]} onChange={({ target }) => select(target.value.split(" / "))}>
      {[...new Set(names)].sort().map((name) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  );
}

function AlertCount() {
  const { value = [], error } = useLoaded(({ stores }) => stores.alerts());
  const firing = value.filter(({ state }) => state === "firing");
  const severity = firing.some(({ labels }) => labels.severity === "critical") ? "critical" : "warning";
  if (error)
    return (
      <span className="pill" title={error}>
        ?
      </span>
    );
  return (
    firing.length > 0 && (
      <span className="pill" data-level={severity}>
        {firing.length}
      </span>
    )
  );
}

export function Menu({ path }: { path: string }) {
  const { site } = useView();
  const { isDark } = useTheme2();
  const item = (target: string, icon: IconName, text: string, badge?: ReactNode) => (
    <a key={target} href={linkTo(target)} aria-current={path.startsWith(target.replace("README.md", "")) && "page"}>
      <Icon name={icon} /> {text} {badge}
    </a>
  );
  return (
    <nav className="menu">
      <ShopPicker />
      <Search
        key={`search on ${path}`}
        label="Order or trace ID"
        onSearch={(id) => navigate(linkTo(`/traces/${encodeURIComponent(id)}`))}
      />
      <h2>Dashboards</h2>
      {site.dashboards.map((it) => item(`/d/${it.uid}`, ICONS[it.uid] ?? "apps", shortTitle(it)))}
      <h2>Investigate</h2>
      {item("/alerts", "bell", "Alerts", <AlertCount />)}
      {item("/traces", "sitemap", "Traces")}
      {item("/logs", "list-ul", "Logs")}
      {item("/runbooks/README.md", "book-open", "Runbooks")}
      <button onClick={() => setParameters({ theme: isDark ? "light" : "dark" })}>
        <Icon name="adjust-circle" /> {isDark ? "Light theme" : "Dark theme"}
      </button>
    </nav>
  );
}
