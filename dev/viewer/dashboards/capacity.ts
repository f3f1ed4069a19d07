import { above, anyOf, dashboard, graph, max, min, of, rate, ratio, runbook, stat, sum, table } from "./kit";
import { COUNT, FULLNESS, volumeUsed } from "./shared";

const COMPONENT = 'component=~"$component"';
const [CLAIM, CONTAINER] = ["persistentvolumeclaim", "pod, container"];
const container = (name: string) => of(`shop_container_${name}`, COMPONENT);
const each = (name: string) => max(container(name), CONTAINER);
const memoryUsed = ratio(each("memory_bytes"), each("memory_limit_bytes"));
const free = of("shop_volume_free_bytes", COMPONENT);
const variables = [anyOf("component", "Component", of("shop_container_restarts_total"), "component", ".+")];

export default dashboard(
  { uid: "shop-capacity", title: "Capacity", about: "What will run out first: disk, memory or CPU?", variables },
  [
    [
      3,
      stat("Fullest volume", {
        about: "Normal: below 80 %. Raise that component's `storage.size`; no restart is needed.",
        query: volumeUsed("", COMPONENT),
        ...FULLNESS,
        click: runbook("ShopVolumeFillsUp"),
      }),
      stat("Closest to memory limit", {
        about: "The container that uses most of its limit. At 100 % it is killed. Needs metrics-server in the cluster.",
        query: max(memoryUsed),
        ...FULLNESS,
      }),
      stat("CPU cores in use", {
        about: "Of all selected containers together. Needs metrics-server in the cluster.",
        query: sum(each("cpu_cores")),
        unit: "none",
        decimals: 2,
      }),
      stat("Restarts", {
        about: "Containers that were restarted in the selected time. Normal: 0. `kubectl logs --previous` shows why.",
        // Aggregated first, or a new pod of the collector would count them all again.
        query: sum(`increase(${each("restarts_total")}[$__range:1m])`),
        ...COUNT,
        thresholds: above(0.5),
      }),
    ],
    [
      7,
      graph("Volume used", {
        about: "The fullest volume of each component, including the object store and the telemetry stores.",
        query: { "{{component}}": volumeUsed("component", COMPONENT) },
        ...FULLNESS,
        links: [runbook("ShopVolumeFillsUp")],
      }),
      graph("Memory", {
        about: "Working set by component. Normal: levels off. Steady growth under steady load is a leak.",
        query: { "{{component}}": sum(container("memory_bytes"), "component") },
        unit: "bytes",
        stacked: true,
      }),
      graph("CPU cores", {
        about: "CPU in use by component. Normal: follows the requests.",
        query: { "{{component}}": sum(container("cpu_cores"), "component") },
        unit: "short",
        stacked: true,
      }),
    ],
    [
      10,
      table("Volumes", {
        about: "The volumes that hold data, the fullest first.",
        labels: { [CLAIM]: { title: "Claim", width: 220 } },
        columns: {
          Used: { query: volumeUsed(CLAIM, COMPONENT), ...FULLNESS },
          Free: { query: min(free, CLAIM), unit: "bytes" },
        },
        sortBy: "Used",
        width: 8,
      }),
      table("Containers", {
        about:
          "Every container, the one closest to its memory limit first. One that uses more CPU than it requests slows down when its node is busy.",
        labels: { pod: { title: "Pod", width: 270 }, container: { title: "Container", width: 130 } },
        columns: {
          Memory: { query: each("memory_bytes"), unit: "bytes" },
          "Of limit": { query: memoryUsed, ...FULLNESS },
          CPU: { query: each("cpu_cores"), unit: "none", decimals: 3 },
          Requested: { query: each("cpu_request_cores"), unit: "none", decimals: 3 },
          Restarts: { query: each("restarts_total"), ...COUNT, thresholds: above(1) },
        },
        sortBy: "Of limit",
      }),
    ],
    "Telemetry",
    [
      7,
      graph("Spans and log lines", {
        about:
          "What the collector stored or dropped. It drops records when their store is down or too slow; requests never wait for it.",
        query: {
          "{{signal}} {{outcome}}": rate(of("shop_collector_records_total"), "signal, outcome"),
          "span dropped by a service": rate(of("shop_spans_total", 'outcome="dropped"')),
        },
        unit: "suffix:/s",
      }),
      graph("Telemetry memory", {
        about: "Working set of the collector and the embedded stores. Normal: levels off.",
        query: { "{{part}}": sum(of("shop_container_memory_bytes", 'component="observability"'), "part") },
        unit: "bytes",
        stacked: true,
      }),
      graph("Failing scrape targets", {
        about:
          "Pods whose metrics cannot be read. Normal: 0, except while they start. Other panels leave these pods out.",
        query: { "{{component}}": sum(`1 - ${of("up", 'component!=""')}`, "component") },
        unit: "short",
        links: [runbook("ShopMetricsMissing")],
      }),
    ],
  ],
);
