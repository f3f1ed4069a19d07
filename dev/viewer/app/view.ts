// What every page needs: the selected shop and time, and data that follows them.

import { dateTimeFormat, rangeUtil } from "@grafana/data";
import { createContext, useContext, useEffect, useMemo, useRef, useState } from "react";
import { type Dashboard, SCRAPE_SECONDS } from "../dashboards/kit/model";
import { type Shop, Stores } from "../stores";
import { useUrl } from "./location";

export type Site = { shops: Shop[]; dashboards: Dashboard[]; runbooks: Record<string, string> };
export type View = ReturnType<typeof useViewOfUrl>;

export const REFRESH_INTERVALS = ["10s", "30s", "1m", "5m"];
export const ViewContext = createContext<View>(null!);
export const useView = () => useContext(ViewContext);

function parseRange(from: string, to: string, timeZone: string) {
  const [start, end] = [from, to].map((text) =>
    /^\d{1,15}$/.test(text) ? new Date(Number(text)).toISOString() : text,
  );
  const range = rangeUtil.convertRawToRange({ from: start, to: end }, timeZone);
  return +range.from < +range.to ? range : undefined;
}

export function useViewOfUrl(site: Site) {
  const url = useUrl();
  const [tick, setTick] = useState(0);
  const get = (name: string, fallback = "") => url.searchParams.get(name) ?? fallback;
  const interval = get("refresh", `${SCRAPE_SECONDS}s`);
  const refresh = () => void (document.hidden || setTick((tick) => tick + 1));
  useEffect(() => {
    if (!REFRESH_INTERVALS.includes(interval)) return;
    const timer = setInterval(refresh, rangeUtil.intervalToMs(interval));
    addEventListener("visibilitychange", refresh);
    return () => {
      clearInterval(timer);
      removeEventListener("visibilitychange", refresh);
    };
  }, [interval]);
  return useMemo(() => {
    const timeZone = get("timezone", "browser");
    const wanted = parseRange(get("from", "now-1h"), get("to", "now"), timeZone);
    const range = wanted ?? parseRange("now-1h", "now", "utc")!;
    return {
      site,
      url,
      get,
      interval,
      refresh,
      timeZone,
      range,
      isRangeValid: Boolean(wanted),
      period: { start: range.from.unix(), end: range.to.unix() },
      stores: new Stores({
        namespace: get("var-namespace", site.shops[0].namespace),
        shop: get("var-shop", site.shops[0].shop),
      }),
      formatTime: (time: string | number, format = "MMM D HH:mm:ss.SSS") =>
        dateTimeFormat(+new Date(time), { timeZone, format }),
    };
  }, [url, tick]);
}

export type Loaded<T> = { value?: T; error?: string; busy: boolean };

/** Loads again whenever the view changes. The last value stays until then, but an error replaces it. */
export function useLoaded<T>(load: (view: View) => Promise<T>): Loaded<T> {
  const view = useView();
  const [state, setState] = useState<{ value?: T; error?: string; view?: View }>({});
  const loading = useRef<URL>(undefined);
  useEffect(() => {
    // A store that is slower than the refresh must still get to answer.
    if (loading.current === view.url) return;
    loading.current = view.url;
    const finish = (result: object) => {
      if (loading.current !== view.url) return;
      loading.current = undefined;
      setState({ ...result, view });
    };
    load(view).then(
      (value) => finish({ value }),
      (error) => finish({ error: error.message }),
    );
  }, [view]);
  return { ...state, busy: state.view?.url !== view.url };
}
