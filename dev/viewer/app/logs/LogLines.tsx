import type { Labels } from "../../stores";
import { RecordRow, TraceLink } from "../controls";
import { useView } from "../view";

/** Shown in a column of their own, or only when the line is opened. */
const COMMON = /^(_.*|signal|namespace|shop|component|part|pod|container|level|service|target|trace_id|span_id)$/;

const details = (line: Labels) =>
  Object.entries(line)
    .filter(([name]) => !COMMON.test(name))
    .map((field) => field.join("="))
    .join(" ");

export function LogLines({ title, about, lines }: { title: string; about: string; lines: Labels[] }) {
  const { formatTime, url } = useView();
  const unique = new Map(lines.map((line) => [line._time + line.pod + line._msg, line]));
  return (
    <section className="box">
      <header>
        <h2>{title}</h2>
        <p>{about}</p>
      </header>
      {lines.length === 0 && <p className="empty">No log lines found.</p>}
      {[...unique].map(([key, line]) => (
        <RecordRow key={key} className="log-line" record={line}>
          <time>{formatTime(line._time)}</time>
          <span data-level={line.level}>{line.level}</span>
          <span title={line.pod}>{line.pod?.replace(`${line.shop}-`, "")}</span>
          <span>
            <b>{line._msg}</b> {details(line)}
          </span>
          {line.trace_id && url.pathname === "/logs" && <TraceLink id={line.trace_id}>trace</TraceLink>}
        </RecordRow>
      ))}
    </section>
  );
}
