import { RadioButtonGroup } from "@grafana/ui";
import { TraceLink } from "../controls";
import { setParameters } from "../location";
import { Page } from "../Page";
import { useLoaded, useView } from "../view";
import { formatDuration } from "./spans";

const LISTS = [
  {
    value: "orders",
    label: "Orders",
    about: "The latest requests that concern an order",
    query: 'kind:=server order_id:* http.route:="/api/"* | last 100 by (_time)',
  },
  {
    value: "errors",
    label: "Errors",
    about: "The latest traces with an error, each by the span that failed last",
    query: "status:=error | last 200 by (_time)",
  },
  {
    value: "slow",
    label: "Slowest",
    about: "The slowest of the sampled requests",
    query: "kind:=server | last 200 by (duration_us)",
  },
];

export function TracesPage() {
  const { get, formatTime } = useView();
  const list = LISTS.find(({ value }) => value === get("show")) ?? LISTS[0];
  const loaded = useLoaded(({ stores, period }) => stores.records(`signal:=span ${list.query}`, period));
  const spans = loaded.value?.filter(
    (span, index, all) => all.findIndex(({ trace_id }) => trace_id === span.trace_id) === index,
  );
  const longest = Math.max(1, ...(spans ?? []).map(({ duration_us }) => Number(duration_us)));
  const controls = <RadioButtonGroup options={LISTS} value={list.value} onChange={(show) => setParameters({ show })} />;
  return (
    <Page title="Traces" about={list.about} loaded={loaded} controls={controls}>
      {spans?.length === 0 && <p className="box empty">No such traces in this time range.</p>}
      {spans?.[0] && (
        <table className="box list">
          <thead>
            <tr>
              {["Time", "Service", "Span", "Order", "Shard", "Duration"].map((title) => (
                <th key={title}>{title}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {spans.map((span) => (
              <tr key={span.trace_id}>
                <td className="mono">{formatTime(span._time)}</td>
                <td>{span.service}</td>
                <td>
                  <TraceLink id={span.trace_id}>{span._msg}</TraceLink>{" "}
                  {span.status === "error" && <span data-level="error">{span.status_message || "error"}</span>}
                </td>
                <td className="mono">{span.order_id}</td>
                <td>{span.shard}</td>
                <td>
                  <span className="bar" style={{ width: (140 * Number(span.duration_us)) / longest }} />{" "}
                  {formatDuration(span.duration_us)}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Page>
  );
}
