package shop.kafka;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Meter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** Probes, status and metrics. No answer waits for Kafka. */
final class AdminPort {
    static final int PORT = 8081;
    private static final Duration STUCK = Duration.ofMinutes(5);
    private static final Pattern TOPIC = Pattern.compile(",topic=([^,]+)");

    private volatile Status status;
    private volatile long publishedAt;
    private volatile boolean stopping;

    void start() throws IOException {
        System.setProperty("sun.net.httpserver.maxReqTime", "5");
        var server = HttpServer.create(Config.BIND.isEmpty() ? new InetSocketAddress(PORT) : new InetSocketAddress(Config.BIND, PORT), 0);
        server.setExecutor(Executors.newFixedThreadPool(4));
        server.createContext("/", this::answer);
        server.start();
    }

    Status status() {
        return status;
    }

    synchronized void publish(Status next) {
        if (stopping) {
            return;
        }
        if (status == null || !Objects.equals(status.problem(), next.problem())) {
            Member.LOG.info(Objects.requireNonNullElse(next.problem(), "the cluster is healthy"));
        }
        status = next;
        publishedAt = System.nanoTime();
    }

    /** Publishes the last status of this process. */
    synchronized void stop() {
        var why = "this member is stopping";
        publish(Status.withoutCluster(false, false, why, Member.blocker(why), status.volume()));
        stopping = true;
    }

    boolean stopping() {
        return stopping;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            switch (exchange.getRequestURI().getPath()) {
                case "/livez" -> exchange.sendResponseHeaders(System.nanoTime() - publishedAt < STUCK.toNanos() ? 200 : 503, -1);
                case "/readyz" -> exchange.sendResponseHeaders(status.ready() ? 200 : 503, -1);
                case "/status" -> send(exchange, "application/json", Config.JSON.writeValueAsString(status));
                case "/metrics" -> send(exchange, "text/plain; version=0.0.4", metrics(status));
                default -> exchange.sendResponseHeaders(404, -1);
            }
        }
    }

    private static void send(HttpExchange exchange, String type, String text) throws IOException {
        var body = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
    }

    private static String metrics(Status status) throws IOException {
        var records = new TreeMap<String, Long>();
        var bytes = new TreeMap<String, Long>();
        KafkaYammerMetrics.defaultRegistry().allMetrics().forEach((name, metric) -> {
            var topic = TOPIC.matcher(name.getMBeanName());
            if (!topic.find()) {
                return;
            }
            var labels = "{topic=\"" + topic.group(1) + "\"}";
            if (name.getType().equals("Log") && name.getName().equals("Size") && metric instanceof Gauge<?> size) {
                bytes.merge(labels, ((Number) size.value()).longValue(), Long::sum);
                records.putIfAbsent(labels, 0L);
            } else if (name.getName().equals("MessagesInPerSec") && metric instanceof Meter taken) {
                records.put(labels, taken.count());
            }
        });
        records.keySet().removeIf(labels -> labels.contains("\"__"));
        var heap = Runtime.getRuntime();
        return gauge("free_space_bytes", "Free space on the volume.", Files.getFileStore(Config.DATA).getUsableSpace())
            + gauge("shop_engine_serves", "Whether the cluster takes reads and writes.", status.serves() ? 1 : 0)
            + gauge("shop_engine_replicas_missing", "Replicas in the cluster that are not in sync.", status.replicasMissing())
            + gauge("shop_engine_heap_used_ratio", "Share of the heap in use.", (heap.totalMemory() - heap.freeMemory()) / (double) heap.maxMemory())
            + family("shop_kafka_records_total", "counter", "Records that this member took as a leader.", records)
            + family("shop_kafka_log_bytes", "gauge", "Size of this member's replicas.", bytes);
    }

    private static String gauge(String name, String help, Number value) {
        return value == null ? "" : family(name, "gauge", help, Map.of("", value));
    }

    private static String family(String name, String type, String help, Map<String, ? extends Number> series) {
        var text = new StringBuilder("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n");
        series.forEach((labels, value) -> text.append(name + labels + " " + value + "\n"));
        return text.toString();
    }
}
