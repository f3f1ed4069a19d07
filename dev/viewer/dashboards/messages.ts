import { above, dashboard, graph, max, of, perMinute, quantile, rate, runbook, stat, sum, total, traces } from "./kit";
import { COUNT, outboxAge, yesOrNo } from "./shared";

const [ready, unacked] = [sum(of("rabbitmq_queue_messages_ready")), sum(of("rabbitmq_queue_messages_unacked"))];
const byNode = (metric: string) => ({ "{{pod}}": max(of(metric), "pod") });

export default dashboard(
  { uid: "shop-messages", title: "RabbitMQ", about: "Which events are waiting, being retried, or were given up?" },
  [
    [
      3,
      stat("Accepts events", {
        about: "No while a node is short of memory or disk: RabbitMQ then blocks all publishers, and orders wait.",
        query: `${max(`${of("rabbitmq_alarms_free_disk_space_watermark")} + ${of("rabbitmq_alarms_memory_used_watermark")}`)} == bool 0`,
        ...yesOrNo("red"),
        click: runbook("ShopPublishersBlocked"),
      }),
      stat("Outbox age", {
        about: "How long the oldest event has waited for RabbitMQ, in any outbox whose worker runs. Normal: a second or two.",
        query: max(of("shop_outbox_oldest_seconds")),
        unit: "s",
        thresholds: above(10, 60),
        click: runbook("ShopOutboxNotDraining"),
      }),
      stat("Queued messages", {
        about: "Messages that are waiting or being handled, dead letters and retries included. Normal: near 0.",
        query: `${ready} + ${unacked}`,
        ...COUNT,
        thresholds: above(1000, 10_000),
      }),
      stat("Dead letters", {
        about:
          "Messages that workers gave up in the selected time. Normal: 0. Each is something that did not happen, such as a mail.",
        query: total(of("shop_queue_dead_letters_total")),
        ...COUNT,
        thresholds: above(0.5),
        click: runbook("ShopDeadLetters"),
      }),
    ],
    "Outboxes",
    [
      7,
      graph("Published events", {
        about:
          "Events that RabbitMQ confirmed, and those it refused, which are published again. Steady refusals: a queue is missing or has no quorum.",
        query: {
          "{{outbox}}": rate(of("shop_outbox_published_total"), "outbox"),
          refused: rate(of("shop_outbox_refused_total")),
        },
        unit: "suffix:/s",
        colors: { refused: "red", user_outbox: "purple" },
      }),
      graph("Unpublished events", {
        about:
          "Counted up to 100,000. Normal: near 0. If one outbox grows, that service's worker cannot publish; if all do, RabbitMQ is down. A line ends while its worker is down.",
        query: { "{{outbox}}": max(of("shop_outbox_waiting"), "outbox") },
        unit: "short",
      }),
      outboxAge,
    ],
    "Workers",
    [
      7,
      graph("Deliveries", {
        about: "Messages that workers took. A queue without any while others are busy: its worker is down.",
        query: { "{{queue}}": rate(of("shop_queue_deliveries_total"), "queue") },
        unit: "suffix:/s",
      }),
      graph("Handling time, p95", {
        about:
          "Time to handle a batch of messages. Normal: below a second. Otherwise the database, the payment provider or the mail server is slow.",
        query: { "{{queue}}": quantile(0.95, of("shop_queue_handling_seconds_bucket"), "queue") },
        unit: "s",
        thresholds: above(1, 5),
      }),
      graph("Retries and dead letters", {
        about:
          "Messages that could not be handled. They are retried after 1 s, 10 s or 1 min, and given up after five attempts. The worker's log says why.",
        query: {
          "{{queue}} retried": `${perMinute(of("shop_queue_retries_total"), "queue")} > 0`,
          "{{queue}} given up": `${perMinute(of("shop_queue_dead_letters_total"), "queue")} > 0`,
        },
        unit: "suffix:/min",
        empty: "None reported",
        links: [traces("errors"), runbook("ShopDeadLetters")],
      }),
    ],
    "Nodes",
    [
      7,
      graph("Messages", {
        about:
          "Ready: no worker has taken them yet. Unacknowledged: one is handling them. If the ready ones pile up, workers are too slow or gone.",
        query: { ready, unacknowledged: unacked },
        unit: "short",
      }),
      graph("Memory", {
        about:
          "At 60 % of its limit a node blocks publishers. If no messages pile up, raise `spec.rabbitmq.resources`.",
        query: byNode("rabbitmq_process_resident_memory_bytes"),
        unit: "bytes",
      }),
      graph("Free disk space", {
        about: "Below 100 MB a node blocks publishers. If no messages pile up, raise `spec.rabbitmq.storage.size`.",
        query: byNode("rabbitmq_disk_space_available_bytes"),
        unit: "bytes",
      }),
      graph("Connections", {
        about: "Connections of services and workers. None on a node: it has just started, or is cut off.",
        query: byNode("rabbitmq_connections"),
        unit: "short",
      }),
    ],
  ],
);
