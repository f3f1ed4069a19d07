import { useTheme2 } from "@grafana/ui";
import type { CSSProperties } from "react";
import type { Labels } from "../../stores";
import { RecordRow, TraceLink } from "../controls";
import { useView } from "../view";
import { formatDuration, inTreeOrder } from "./spans";

/** Red is kept for errors. */
const COLORS = ["blue", "green", "purple", "orange", "#3bb8c4", "yellow", "#c78a9b", "gray"];

export function Waterfall({ records }: { records: Labels[] }) {
  const { visualization } = useTheme2();
  const { formatTime } = useView();
  const spans = inTreeOrder(records);
  const begin = Math.min(...spans.map(({ start }) => start));
  const length = Math.max(1, ...spans.map(({ start, duration }) => start + duration - begin));
  const services = [...new Set(spans.map(({ record }) => record.service))];
  const errors = records.filter(({ status }) => status === "error").length;
  const shard = records.find((record) => record.shard)?.shard;
  return (
    <section className="box">
      <header>
        <h2>{formatDuration(length)}</h2>
        {errors > 0 && (
          <span className="pill" data-level="error">
            {errors} failed
          </span>
        )}
        <p>
          {formatTime(begin / 1000)} · {spans.length} spans{shard && ` · shard ${shard}`}
        </p>
        <TraceLink id={records[0].trace_id} />
      </header>
      <div className="ruler">
        {[0, 1, 2, 3].map((quarter) => (
          <span key={quarter}>{quarter && formatDuration((length * quarter) / 4)}</span>
        ))}
      </div>
      {spans.map(({ record, start, duration, depth }) => {
        const color = visualization.getColorByName(COLORS[services.indexOf(record.service) % COLORS.length]);
        const bar = {
          marginLeft: `${(100 * (start - begin)) / length}%`,
          width: `${(100 * duration) / length}%`,
          background: record.status === "error" ? "var(--bad)" : color,
        };
        return (
          <RecordRow key={record.span_id} className="span" record={record}>
            <span
              className="name"
              style={{ "--depth": Math.min(depth, 16), "--color": color } as CSSProperties}
              title={record._msg}
            >
              <b>{record.service}</b>{" "}
              <span data-level={record.status}>
                {record._msg}
                {record.status === "error" && ` (${record.status_message || "error"})`}
              </span>
            </span>
            <span className="track">
              <span className="bar" style={bar} />
              <small>{formatDuration(duration)}</small>
            </span>
          </RecordRow>
        );
      })}
    </section>
  );
}
