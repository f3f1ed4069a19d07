// All state is in the URL, with the parameter names that Grafana uses.

import { useMemo, useSyncExternalStore } from "react";
import { RUNBOOKS } from "../dashboards/kit/model";

/** These go along from page to page. */
const KEPT = ["var-namespace", "var-shop", "from", "to", "timezone", "refresh", "theme"];

function subscribe(changed: () => void) {
  addEventListener("popstate", changed);
  return () => removeEventListener("popstate", changed);
}

export function useUrl() {
  const href = useSyncExternalStore(subscribe, () => location.href);
  return useMemo(() => new URL(href), [href]);
}

/** The viewer's own address for a link, including those that are written for Grafana. */
export function linkTo(target: string) {
  const url = new URL(
    target.replace(RUNBOOKS, "/runbooks/").replace(/^\/explore\?.*&show=/, "/traces?show="),
    location.href,
  );
  if (url.origin !== location.origin) return url.href;
  for (const [name, value] of new URLSearchParams(location.search)) {
    if (KEPT.includes(name) && !url.searchParams.has(name)) url.searchParams.set(name, value);
  }
  return url.pathname + url.search;
}

export function navigate(address: string) {
  const from = location.pathname;
  history.pushState(null, "", address);
  dispatchEvent(new PopStateEvent("popstate"));
  if (location.pathname !== from) scrollTo(0, 0);
}

export function setParameters(changes: Record<string, string | number>) {
  const url = new URL(location.href);
  for (const [name, value] of Object.entries(changes)) url.searchParams.set(name, String(value));
  navigate(url.href);
}

export const zoom = ({ from, to }: { from: number; to: number }) =>
  setParameters({ from: Math.round(from), to: Math.round(to) });

/** Links within the viewer do not load it again. */
export function followLinks() {
  addEventListener(
    "click",
    (event) => {
      const href = (event.target as Element).closest("a")?.getAttribute("href");
      if (!href || event.ctrlKey || event.metaKey || event.shiftKey || !linkTo(href).startsWith("/")) return;
      event.preventDefault();
      navigate(linkTo(href));
    },
    { capture: true },
  );
}
