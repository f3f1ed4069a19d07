package shop.kafka;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What the operator asks for. The file changes while the member runs.
 *
 * @param staying how many of the members keep data; the others are about to be removed
 */
record Config(List<String> members, Integer staying, Broker broker, List<User> users, List<Topic> topics, List<Reassignment> reassignments) {
    record Broker(String passwordFile, String acceptedFile) {}

    record User(String name, String acceptedFile, List<String> read, List<String> write, boolean subscriber) {
        User {
            // Neither the wildcard of ACLs, nor the members' own name, nor a part of another user's group prefix.
            if (!name.matches("[A-Za-z0-9][A-Za-z0-9_-]*")) {
                throw new IllegalArgumentException("no user can be called " + name);
            }
            read = Objects.requireNonNullElse(read, List.of());
            write = Objects.requireNonNullElse(write, List.of());
        }
    }

    /**
     * @param replicas the members on which each partition is created; if null, the controllers
     * @param keep the settings that are not changed if the topic exists
     */
    record Topic(String name, int partitions, List<List<Integer>> replicas, Map<String, String> config, List<String> keep) {
        Topic {
            config = Objects.requireNonNullElse(config, Map.of());
            keep = Objects.requireNonNullElse(keep, List.of());
            if (replicas != null && replicas.size() != partitions) {
                throw new IllegalArgumentException("the replicas of " + name + " do not match its partitions");
            }
        }
    }

    /** It applies only while the partition has the replicas `from`. If `to` is null, it cancels the running reassignment. */
    record Reassignment(String topic, int partition, List<Integer> from, List<Integer> to) {
        Reassignment {
            Objects.requireNonNull(topic, "the topic of a reassignment is missing");
            Objects.requireNonNull(from, "the replicas of a reassignment are missing");
        }
    }

    static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    static final Path DATA = Path.of(System.getProperty("shop.data", "/data"));
    static final String BIND = System.getProperty("shop.bind", "");
    static final String TLS = System.getenv("SHOP_TLS");
    /** This member's ordinal, which is its node ID. */
    static final int ME = Integer.parseInt(System.getenv("HOSTNAME").replaceAll(".*-", ""));
    /** So many of the first members are controllers. The others are only brokers. */
    static final int CONTROLLERS = 3;
    static final boolean IS_CONTROLLER = ME < CONTROLLERS;

    private static final Path FILE = Path.of(System.getProperty("shop.config", "/etc/shop/engine/config.json"));
    private static volatile Config current;

    Config {
        Objects.requireNonNull(broker, "broker is missing");
        Objects.requireNonNull(topics, "topics is missing");
        staying = Objects.requireNonNullElse(staying, members.size());
        reassignments = Objects.requireNonNullElse(reassignments, List.of());
        if (members.size() <= ME) {
            throw new IllegalArgumentException("this member is not listed");
        }
        if (users.stream().map(User::name).distinct().count() < users.size()) {
            throw new IllegalArgumentException("two users have the same name");
        }
    }

    /** The last valid one, or null. */
    static Config current() {
        return current;
    }

    static void reload() throws IOException {
        current = JSON.readValue(FILE.toFile(), Config.class);
    }

    String host() {
        return members.get(ME);
    }

    List<String> controllers() {
        return members.subList(0, Math.min(CONTROLLERS, members.size()));
    }

    boolean isPlacedByOperator() {
        return members.size() > CONTROLLERS;
    }

    int replicationFactor() {
        return Math.min(3, members.size());
    }
}
