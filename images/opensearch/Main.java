package shop.search;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.opensearch.Version;
import org.opensearch.analysis.common.CommonAnalysisModulePlugin;
import org.opensearch.common.logging.LogConfigurator;
import org.opensearch.common.settings.Settings;
import org.opensearch.index.mapper.MapperExtrasModulePlugin;
import org.opensearch.node.InternalSettingsPreparer;
import org.opensearch.node.Node;
import org.opensearch.plugins.PluginInfo;
import org.opensearch.transport.Netty4ModulePlugin;

/** Runs one OpenSearch node. See docs/decisions/opensearch.md. */
public final class Main {
    static final String NAME = System.getenv("HOSTNAME");
    static final String TLS = System.getenv("SHOP_TLS");
    /** Empty if the pod has no zone label. */
    static final String ZONE = System.getenv().getOrDefault("SHOP_ZONE", "");
    // The properties let several members run on one machine.
    static final Path DATA = Path.of(System.getProperty("shop.data", "/data"));
    static final Path CONFIG = Path.of(System.getProperty("shop.config", "/etc/shop/engine/config.json"));
    /** Java's wildcard covers both address families. */
    static final String BIND = System.getProperty("shop.bind", "0.0.0.0");

    private static final Duration DRAIN = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(40);

    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).equals(List.of("--version"))) {
            System.out.println("shop-search, OpenSearch " + Version.CURRENT);
            return;
        }
        if (arguments.length > 0 || NAME == null || !NAME.matches(".+-\\d+")) {
            System.err.println("usage: HOSTNAME=<name>-<ordinal> shop-search [--version]");
            System.exit(2);
        }
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        haltOnFatalErrors();

        var admin = new Admin();
        var node = node(Members.awaitOwnAddress()).start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node, admin)));
        var monitor = new Monitor(node);
        while (true) {
            admin.publish(monitor.check());
            Thread.sleep(Duration.ofSeconds(1));
        }
    }

    /** The JVM ends by itself when the heap is exhausted, but not when direct memory is. */
    private static void haltOnFatalErrors() {
        var main = Thread.currentThread();
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            try {
                LogManager.getLogger(Main.class).error("thread {} failed", thread.getName(), error);
            } finally {
                if (thread == main || error instanceof Error) {
                    Runtime.getRuntime().halt(1);
                }
            }
        });
    }

    private static Node node(InetAddress address) throws IOException {
        LogConfigurator.setNodeName(NAME);
        var transport = TLS == null ? "netty4" : "netty4-secure";
        var settings = Settings.builder()
            .loadFromStream("opensearch.yml", Main.class.getResourceAsStream("/opensearch.yml"), false)
            // Unique to the shop: an address that was a member's may pass to a pod of another shop.
            .put("cluster.name", Members.names().getFirst())
            .put("node.name", NAME)
            .putList("node.roles", Members.ORDINAL < Members.MANAGERS ? List.of("cluster_manager", "data") : List.of("data"))
            .put(ZONE.isEmpty() ? Settings.EMPTY : Settings.builder().put("node.attr.zone", ZONE).build())
            .put("path.home", DATA.resolve("opensearch").toString())
            .put("network.bind_host", BIND)
            .put("network.publish_host", address.getHostAddress())
            .put("transport.port", Members.TRANSPORT_PORT)
            .put("transport.type", transport)
            .put("http.type", transport)
            .build();
        var plugins = Stream
            .of(Netty4ModulePlugin.class, CommonAnalysisModulePlugin.class, MapperExtrasModulePlugin.class, ShopPlugin.class)
            .map(type -> new PluginInfo(type.getSimpleName(), "", "1", Version.CURRENT, "21", type.getName(), List.of(), false))
            .toList();
        // Only a subclass may name plugins on the class path.
        return new Node(InternalSettingsPreparer.prepareEnvironment(settings, Map.of(), null, () -> NAME), plugins, true) {};
    }

    /** Serves until the Service has dropped this pod. The others take over as soon as its connections close. */
    private static void stop(Node node, Admin admin) {
        admin.drain();
        try {
            Thread.ofPlatform().start(() -> close(node)).join(STOP_TIMEOUT);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(1);
    }

    private static void close(Node node) {
        try {
            Thread.sleep(DRAIN);
            node.close();
            node.awaitClose(10, TimeUnit.SECONDS);
            Runtime.getRuntime().halt(0);
        } catch (IOException | InterruptedException error) {
            LogManager.getLogger(Main.class).error("cannot stop cleanly", error);
        }
    }
}
