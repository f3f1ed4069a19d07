import { above, dashboard, graph, max, of, quantile, rate, runbook, stat, sum } from "./kit";
import { COUNT, engine } from "./shared";

const empty = "Nothing, or no spec.kafka";
const kafka = engine("kafka", empty);
const BEHIND = { unit: "s" as const, thresholds: above(10, 300), empty, links: [runbook("ShopStreamBehind")] };

export default dashboard({ uid: "shop-stream", title: "Event stream", about: "Do events reach Kafka, and its consumers?" }, [
  [
    3,
    kafka.serves,
    kafka.missing,
    stat("Set aside", {
      about: "Records that a consumer could not handle, and that nobody has looked at. Normal: 0.",
      query: sum(max(of("shop_stream_set_aside"), "consumer, partition")),
      ...COUNT,
      thresholds: above(0.5),
      empty,
      click: runbook("ShopEventsSetAside"),
    }),
  ],
  [
    7,
    graph("From commit to topic, p99", {
      about: "From the beginning of an event's transaction until Kafka has it. Normal: below a second.",
      query: { "{{outbox}}": `${quantile(0.99, of("shop_stream_delay_seconds_bucket"), "outbox")} > 0` },
      unit: "s",
      thresholds: above(1),
      empty,
    }),
    graph("Oldest waiting event", {
      about: "An outbox keeps what Kafka does not have, so its database grows meanwhile. Normal: below a second.",
      query: { "{{outbox}}": max(of("shop_stream_oldest_seconds"), "outbox") },
      ...BEHIND,
    }),
    graph("Consumer lag", {
      about: "For how long the record that a consumer is at has been in Kafka. Normal: a second.",
      query: { "{{consumer}}": max(of("shop_stream_lag_seconds"), "consumer") },
      ...BEHIND,
    }),
  ],
  [
    7,
    graph("Records", {
      about: "Written to each topic. Clicks have no outbox, and are dropped when Kafka is away for long.",
      query: { "{{topic}}": rate(of("shop_kafka_records_total"), "topic"), "dropped clicks": rate(of("shop_stream_dropped_total")) },
      unit: "suffix:/s",
      empty,
    }),
    graph("Size of topics", {
      about: "On each node. One that levels off before `spec.kafka.retentionDays` has filled its share: raise `spec.kafka.storage.size`.",
      query: { "{{topic}}": max(of("shop_kafka_log_bytes"), "topic") },
      unit: "bytes",
      empty,
    }),
    kafka.heap,
  ],
]);
