// A shop's stores, as the page and the checks query them through the viewer's server.

export type Shop = { namespace: string; shop: string };
export type Labels = Record<string, string>;
export type Series = { metric: Labels; values: [seconds: number, value: string][] };
/** In seconds since the epoch. */
export type Period = { start: number; end: number };

export interface Alert {
  name: string;
  state: string;
  activeAt: string;
  labels: Labels;
  annotations: Labels;
}

export async function fetchText(url: string) {
  const response = await fetch(url).catch(() => {
    throw new Error("The viewer has stopped. Start it again with ./shop dashboards.");
  });
  const text = await response.text();
  if (!response.ok) throw new Error(text.startsWith("{") ? JSON.parse(text).error : text);
  return text;
}

export class Stores {
  constructor(
    readonly of: Shop,
    readonly origin = "",
  ) {}

  private text(path: string, parameters: object) {
    const query = new URLSearchParams(parameters as Labels);
    return fetchText(`${this.origin}/api/shops/${this.of.namespace}/${this.of.shop}/${path}?${query}`);
  }

  private async data(path: string, parameters = {}) {
    return JSON.parse(await this.text(`api/v1/${path}`, parameters)).data;
  }

  async instant(query: string, time = Date.now() / 1000): Promise<Series[]> {
    const found: { metric: Labels; value: [number, string] }[] = (await this.data("query", { query, time })).result;
    return found.map(({ metric, value }) => ({ metric, values: [value] }));
  }

  async range(query: string, period: Period, step: number): Promise<Series[]> {
    return (await this.data("query_range", { query, ...period, step })).result;
  }

  labelValues(label: string, selector: string, period: Period): Promise<string[]> {
    return this.data(`label/${label}/values`, { "match[]": selector, ...period });
  }

  /** Without the watchdog, which fires as long as all is well. */
  async alerts(): Promise<Alert[]> {
    const all: Alert[] = (await this.data("alerts")).alerts ?? [];
    return all.filter(({ labels }) => labels.severity !== "none");
  }

  /** Spans or log lines, by a query in LogsQL. */
  async records(query: string, parameters = {}): Promise<Labels[]> {
    const lines = (await this.text("select/logsql/query", { query, ...parameters })).split("\n");
    return lines.filter(Boolean).map((line) => JSON.parse(line));
  }
}
