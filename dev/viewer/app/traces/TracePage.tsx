// One trace, or all traces of an order, with their logs. Searches all that is kept, whatever the time range.

import { Alert } from "@grafana/ui";
import type { Stores } from "../../stores";
import { LogLines } from "../logs/LogLines";
import { Page } from "../Page";
import { useLoaded } from "../view";
import { Waterfall } from "./Waterfall";

const LIMIT = 1000;
const TRACE_ID = /^[0-9a-f]{32}$/;
const ORDER_ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

async function load(id: string, stores: Stores) {
  if (!TRACE_ID.test(id) && !ORDER_ID.test(id)) {
    throw new Error(
      `"${decodeURIComponent(id)}" is neither an order or request ID (a UUID) nor a trace ID (32 hexadecimal digits).`,
    );
  }
  // A request's ID is that of its trace, with dashes.
  const ofTrace = `trace_id:="${id.replaceAll("-", "")}"`;
  const ofOrder = `order_id:="${id}" or trace_id:in(order_id:="${id}" trace_id:* | fields trace_id)`;
  const records = await stores.records(
    `${TRACE_ID.test(id) ? ofTrace : `${ofTrace} or ${ofOrder}`} | first ${LIMIT} by (_time)`,
  );
  const spans = records.filter(({ signal }) => signal === "span");
  const ids = [...new Set(spans.map(({ trace_id }) => trace_id))];
  return {
    traces: ids.map((id) => spans.filter(({ trace_id }) => trace_id === id)),
    logs: records.filter(({ signal }) => signal === "log"),
    isCut: records.length === LIMIT,
  };
}

export function TracePage(props: { id: string }) {
  const id = props.id.toLowerCase();
  const loaded = useLoaded(({ stores }) => load(id, stores));
  const { traces, logs, isCut } = loaded.value ?? {};
  return (
    <Page title={ORDER_ID.test(id) && id[14] === "7" ? "Order" : "Trace"} about={id} loaded={loaded} timeless>
      {isCut && <Alert severity="info" title={`These are the first ${LIMIT} spans and log lines.`} />}
      {traces?.length === 0 && (
        <p className="box empty">
          No spans have this ID. The request may not have been sampled, or be older than what is kept. New spans take a
          few seconds to arrive.
        </p>
      )}
      {traces?.map((records) => (
        <Waterfall key={records[0].trace_id} records={records} />
      ))}
      {logs && <LogLines title="Logs" about="Oldest first" lines={logs} />}
    </Page>
  );
}
