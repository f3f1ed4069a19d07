package shop.search;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import org.apache.logging.log4j.LogManager;
import org.opensearch.common.xcontent.json.JsonXContent;

/** Probes, status and metrics, answered from the last report. */
final class Admin {
    static final int PORT = 8081;
    private static final Duration HUNG_AFTER = Duration.ofMinutes(5);

    /** The problem, the blocker, the member and the allocation may be null. */
    record Report(
        boolean ready, boolean serves, String problem, String restartBlocker, Members.Member member, Map<String, Number> metrics,
        Allocation allocation
    ) {}

    /** The ordinals of the members that have a shard, and the names of the nodes that get none. */
    record Allocation(List<Integer> holding, List<String> excluded) {}

    private volatile Report report;
    private volatile long reportedAt = System.nanoTime();
    private volatile boolean draining;

    Admin() throws IOException {
        var starting = Main.NAME + " is starting";
        report = new Report(false, false, starting, Members.names().size() == 1 ? null : starting, null, Map.of(), null);
        var server = HttpServer.create(new InetSocketAddress(Main.BIND, PORT), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", this::answer);
        server.start();
    }

    void publish(Report next) {
        if (!Objects.equals(report.problem(), next.problem())) {
            LogManager.getLogger(Admin.class).info(Objects.requireNonNullElse(next.problem(), "healthy"));
        }
        report = next;
        reportedAt = System.nanoTime();
    }

    void drain() {
        draining = true;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()) {
                case "GET /livez" -> probe(exchange, System.nanoTime() - reportedAt < HUNG_AFTER.toNanos());
                case "GET /readyz" -> probe(exchange, report.ready() && !draining);
                case "GET /status" -> send(exchange, "application/json", status(report));
                case "GET /metrics" -> send(exchange, "text/plain; version=0.0.4", metrics(report));
                default -> exchange.sendResponseHeaders(404, -1);
            }
        }
    }

    private String status(Report report) throws IOException {
        var stopping = draining && Members.names().size() > 1;
        return JsonXContent.contentBuilder()
            .startObject()
            .field("serves", report.serves())
            .field("problem", report.problem())
            .field("restartBlocker", stopping ? Main.NAME + " is stopping" : report.restartBlocker())
            .field("member", report.member() == null ? null : report.member().toJson())
            .field("staying", Members.staying())
            .field("zone", Main.ZONE.isEmpty() ? null : Main.ZONE)
            .field("holding", report.allocation() == null ? null : report.allocation().holding())
            .field("excluded", report.allocation() == null ? null : report.allocation().excluded())
            .endObject()
            .toString();
    }

    private static String metrics(Report report) {
        var text = new StringBuilder(metric("shop_engine_serves", report.serves() ? 1 : 0));
        report.metrics().forEach((name, value) -> text.append(metric(name, value)));
        return text.toString();
    }

    private static String metric(String name, Number value) {
        return "# TYPE %s %s\n%s %s\n".formatted(name, name.endsWith("_total") ? "counter" : "gauge", name, value);
    }

    private static void probe(HttpExchange exchange, boolean passes) throws IOException {
        exchange.sendResponseHeaders(passes ? 200 : 503, -1);
    }

    private static void send(HttpExchange exchange, String type, String text) throws IOException {
        var body = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
    }
}
