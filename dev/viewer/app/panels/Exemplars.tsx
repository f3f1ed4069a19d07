// VictoriaMetrics keeps no exemplars. In their place: the slowest span of each interval that the query's labels match.

import type { UPlotConfigBuilder } from "@grafana/ui";
import { useLayoutEffect, useState } from "react";
import { createPortal } from "react-dom";
import { linkTo } from "../location";
import { formatDuration } from "../traces/spans";
import { useLoaded, type View } from "../view";

const INTERVALS = 30;
type Plot = { area: HTMLElement; position: (time: number, seconds: number) => { left: number; top: number } };

async function slowestSpans(query: string, { stores, period }: View) {
  const matchers = [...query.matchAll(/\b(service|http_route|http_request_method)=(~?)("[^"]*")/g)];
  const filters = matchers.map(([, label, regex, value]) => `${label.replaceAll("_", ".")}:${regex || "="}${value}`);
  const interval = Math.ceil((period.end - period.start) / INTERVALS);
  const slowest = `stats by (_time:${interval}s) row_max(duration_us, _time, _msg, trace_id, duration_us) span`;
  const rows = await stores.records(`signal:=span kind:=server http.route:* ${filters.join(" ")} | ${slowest}`, period);
  return rows.map(({ span }) => JSON.parse(span));
}

export function Exemplars({ config, query }: { config: UPlotConfigBuilder; query: string }) {
  const { value: spans = [], busy } = useLoaded((view) => slowestSpans(query, view));
  const [plot, setPlot] = useState<Plot>();
  useLayoutEffect(() => {
    config.addHook("draw", (chart) =>
      setPlot({
        area: chart.over,
        position: (time, seconds) => ({
          left: chart.valToPos(time, "x"),
          top: Math.max(0, chart.valToPos(seconds, chart.series[1].scale!)),
        }),
      }),
    );
  }, [config]);
  if (!plot) return null;
  const markers = spans.map((span) => (
    <a
      key={span._time}
      className="exemplar"
      href={linkTo(`/traces/${span.trace_id}`)}
      title={`${span._msg}: ${formatDuration(span.duration_us)}`}
      style={plot.position(Date.parse(span._time), span.duration_us / 1e6)}
    />
  ));
  return createPortal(<div aria-busy={busy}>{markers}</div>, plot.area);
}
