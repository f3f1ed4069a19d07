package shop.kafka;

import java.io.IOException;
import java.security.Security;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Founds or joins the cluster, runs Kafka, and watches it. */
final class Member {
    static final Logger LOG = LoggerFactory.getLogger("shop");
    /** So long the cluster may leave us without an answer, as in an election, before this member stops being ready. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration HANDOVER = Duration.ofSeconds(35);
    private static final long LOW_SPACE_BYTES = 128L << 20;

    private final AdminPort port = new AdminPort();
    private final long startedAt = System.nanoTime();
    private volatile KafkaRaftServer running;
    private Volume volume;
    private Admin admin;
    private String configProblem;
    private boolean hadAcls;
    private boolean caughtUp;
    private long answeredAt;

    void run() throws Exception {
        // Pods change their addresses, and names appear late.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        volume = Volume.read();
        reload();
        outside("Kafka is starting");
        port.start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
        while (Config.current() == null || (volume == null && !format(Config.current()))) {
            Thread.sleep(1000);
            reload();
        }
        outside("Kafka is starting");
        // Starting takes until there is a quorum.
        Thread.ofPlatform().name("kafka").start(this::serve);
        while (true) {
            Thread.sleep(port.status().ready() ? 3000 : 1000);
            reload();
            if (port.stopping()) {
                return;
            }
            watch(Config.current());
        }
    }

    private void reload() {
        try {
            Config.reload();
            configProblem = null;
        } catch (IOException error) {
            configProblem = "config.json is not valid: " + reason(error);
        }
    }

    private boolean format(Config config) throws Exception {
        var peers = Peers.ask(config);
        var inside = peers.answers().values().stream().filter(peer -> peer.irreplaceable() != null).toList();
        // The others' answers may date from when our predecessor was still there.
        boolean tooEarly = System.nanoTime() - startedAt < PATIENCE.toNanos()
            && inside.stream().anyMatch(peer -> !Config.IS_CONTROLLER || peer.volume().voters().containsKey(Config.ME));
        if (Config.ME == 0 && peers.allEmpty(config)) {
            volume = Volume.found(config);
            LOG.info("founded the cluster {}", volume.clusterId());
        } else if (inside.isEmpty() || tooEarly) {
            outside(first(peers.deadEnd(), "this member is empty and waits for the others"));
        } else if (inside.stream().allMatch(peer -> !peer.irreplaceable().contains(Config.ME))) {
            volume = Volume.join(inside.getFirst().volume().clusterId());
            LOG.info("joining the cluster {}", volume.clusterId());
        } else {
            outside("this member is empty and no other has an in-sync replica of some partitions: if that lasts while all others run, "
                + "run `kafka-tool leader-election --election-type unclean --all-topic-partitions` in one, which may lose the newest records");
        }
        return volume != null;
    }

    private void serve() {
        try (var fixed = Member.class.getResourceAsStream("/server.properties")) {
            var settings = Listener.server(Config.current());
            settings.load(fixed);
            settings.put("node.id", String.valueOf(Config.ME));
            settings.put("log.dirs", Volume.LOGS.toString());
            var server = new KafkaRaftServer(KafkaConfig.fromProps(settings, false), Time.SYSTEM);
            server.startup();
            running = server;
            server.awaitShutdown();
        } catch (Throwable error) {
            LOG.error("Kafka failed", error);
        }
        if (!port.stopping()) {
            Runtime.getRuntime().halt(1);
        }
    }

    private void stop() {
        port.stop();
        try {
            // Without a quorum there is nobody to hand over to, and Kafka would wait for minutes.
            if (running != null && !Thread.ofPlatform().start(running::shutdown).join(HANDOVER)) {
                LOG.warn("ending without a handover");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void watch(Config config) throws InterruptedException, IOException {
        if (running == null) {
            outside(first(Peers.ask(config).deadEnd(), "Kafka is starting, or waits for a majority of the members"));
            return;
        }
        try {
            if (admin == null) {
                var settings = Listener.BROKERS.client(config);
                settings.put("request.timeout.ms", "4000");
                settings.put("default.api.timeout.ms", "8000");
                admin = Admin.create(settings);
            }
            inside(config, Cluster.observe(admin, config));
            answeredAt = System.nanoTime();
        } catch (ExecutionException | KafkaException error) {
            LOG.warn("no answer from the cluster: {}", reason(error));
            var last = port.status();
            if (last.ready() && System.nanoTime() - answeredAt < PATIENCE.toNanos()) {
                port.publish(Status.withoutCluster(true, last.serves(), last.problem(), blocker("the cluster does not answer"), volume));
            } else {
                outside(first(Peers.ask(config).deadEnd(), "this member does not reach a majority of the members"));
            }
        }
    }

    private void inside(Config config, Cluster cluster) throws ExecutionException, InterruptedException, IOException {
        volume = volume.remember(cluster.voters());
        var reconciler = new Reconciler(admin, config, cluster);
        boolean leads = cluster.quorum().leaderId() == Config.ME;
        var refused = leads ? reconciler.run() : null;
        var layout = leads && config.isPlacedByOperator() ? Status.Layout.observe(admin, cluster) : null;
        hadAcls = hadAcls || reconciler.hasAcls();
        String outage = null;
        if (!hadAcls || !cluster.hasTopics()) {
            outage = "topics and ACLs are not yet created";
        } else if (!cluster.writable(admin)) {
            outage = "some partitions have too few in-sync replicas to take writes";
        }
        // A drain goes on to the next member when this one is ready.
        boolean hasRole = !Config.IS_CONTROLLER || volume.directoryId().equals(volume.voters().get(Config.ME));
        caughtUp |= outage == null && cluster.inSync(Config.ME) && hasRole;
        var weakness = first(outage, cluster.weakness());
        port.publish(new Status(Config.ME, caughtUp && cluster.brokers().contains(Config.ME), outage == null,
            first(ownProblem(), refused, weakness), blocker(weakness), cluster.replicasMissing(), volume, cluster.irreplaceable(),
            config.staying(), cluster.holding(), layout));
    }

    private void outside(String why) {
        caughtUp = false;
        port.publish(Status.withoutCluster(false, false, first(ownProblem(), why), blocker(why), volume));
    }

    private String ownProblem() {
        boolean full = Config.DATA.toFile().getUsableSpace() < LOW_SPACE_BYTES;
        return full ? "the volume is nearly full, and Kafka stops when it is: enlarge it or lower the retention" : configProblem;
    }

    static String blocker(String why) {
        return Config.current() != null && Config.current().members().size() == 1 ? null : why;
    }

    private static String first(String... problems) {
        return Stream.of(problems).filter(Objects::nonNull).findFirst().orElse(null);
    }

    static String reason(Throwable error) {
        return error.getCause() != null ? reason(error.getCause()) : String.valueOf(error.getMessage()).split("\n")[0];
    }
}
