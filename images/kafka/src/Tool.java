package shop.kafka;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The program kafka-tool: Kafka's tools, logged in as the broker, or as the subscriber KAFKA_USER with KAFKA_PASSWORD. */
public final class Tool {
    private static final Map<String, String> TOOLS = new TreeMap<>(Map.of(
        "console-consumer", "consumer.ConsoleConsumer",
        "console-producer", "ConsoleProducer",
        "consumer-groups", "consumer.group.ConsumerGroupCommand",
        "features", "FeatureCommand",
        "leader-election", "LeaderElectionCommand",
        "metadata-quorum", "MetadataQuorumCommand",
        "topics", "TopicCommand"));

    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 0 || !TOOLS.containsKey(arguments[0])) {
            System.err.println("usage: kafka-tool <" + String.join("|", TOOLS.keySet()) + "> ARGUMENTS");
            System.exit(2);
        }
        Config.reload();
        var listener = System.getenv("KAFKA_USER") == null ? Listener.BROKERS : Listener.SUBSCRIBERS;
        var file = Files.createTempFile("kafka-tool", ".properties");
        file.toFile().deleteOnExit();
        try (var out = Files.newOutputStream(file)) {
            listener.client(Config.current()).store(out, null);
        }
        var all = new ArrayList<>(List.of("--bootstrap-server", listener.at(Config.current().host()), "--command-config", file.toString()));
        all.addAll(List.of(arguments).subList(1, arguments.length));
        Class.forName("org.apache.kafka.tools." + TOOLS.get(arguments[0]))
            .getMethod("main", String[].class).invoke(null, (Object) all.toArray(String[]::new));
    }
}
