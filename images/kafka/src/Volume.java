package shop.kafka;

import com.fasterxml.jackson.core.type.TypeReference;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.raft.DynamicVoters;

/** What a formatted volume belongs to. `voters` are the directory IDs of the quorum as last seen, by member. */
record Volume(String clusterId, String directoryId, Map<Integer, String> voters) {
    static final Path LOGS = Config.DATA.resolve("kafka");
    private static final Path VOTERS = Config.DATA.resolve("voters.json");

    /** Null only if the volume is certainly empty. */
    static Volume read() throws IOException {
        if (Files.notExists(LOGS)) {
            return null;
        }
        var meta = Utils.loadProps(LOGS.resolve("meta.properties").toString());
        Map<Integer, String> voters;
        try {
            voters = Config.JSON.readValue(VOTERS.toFile(), new TypeReference<>() {});
        } catch (IOException missingOrTorn) {
            voters = Map.of();
        }
        return new Volume(meta.getProperty("cluster.id"), meta.getProperty("directory.id"), voters);
    }

    static Volume found(Config config) throws Exception {
        var voter = Config.ME + "@" + Listener.CONTROLLERS.at(config.host()) + ":" + Uuid.randomUuid();
        return format(new Formatter().setClusterId(Uuid.randomUuid().toString()).setInitialControllers(DynamicVoters.parse(voter)));
    }

    static Volume join(String clusterId) throws Exception {
        return format(new Formatter().setClusterId(clusterId));
    }

    /** All or nothing, also in a power cut. */
    private static Volume format(Formatter formatter) throws Exception {
        var draft = Config.DATA.resolve("formatting");
        Utils.delete(draft.toFile());
        Files.deleteIfExists(VOTERS);
        formatter.setPrintStream(new PrintStream(OutputStream.nullOutputStream()))
            .setNodeId(Config.ME)
            .setHasDynamicQuorum(true)
            .setControllerListenerName(Listener.CONTROLLERS.name())
            // By these kinds of group a subscriber would make Kafka create further topics.
            .setFeatureLevel("share.version", (short) 0)
            .setFeatureLevel("streams.version", (short) 0)
            .addDirectory(draft.toString())
            .setMetadataLogDirectory(draft.toString())
            .run();
        try (var paths = Files.walk(draft)) {
            for (var path : paths.toList()) {
                try (var file = FileChannel.open(path)) {
                    file.force(true);
                }
            }
        }
        Utils.atomicMoveWithFallback(draft, LOGS);
        return read();
    }

    Volume remember(Map<Integer, String> seen) throws IOException {
        if (!seen.equals(voters)) {
            Config.JSON.writeValue(VOTERS.toFile(), seen);
        }
        return new Volume(clusterId, directoryId, seen);
    }
}
