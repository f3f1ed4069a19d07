package shop.search;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.logging.log4j.LogManager;
import org.opensearch.common.xcontent.XContentHelper;
import org.opensearch.common.xcontent.json.JsonXContent;
import org.opensearch.core.common.transport.TransportAddress;

/** The members that the operator lists, and how to reach them. */
final class Members {
    static final int TRANSPORT_PORT = 9300;
    static final int ORDINAL = ordinal(Main.NAME);
    /** So many of the first members can be the cluster manager. The others only hold data. */
    static final int MANAGERS = 3;

    private static List<String> names = List.of();
    private static int staying;
    private static Optional<String> excluded = Optional.empty();
    private static Optional<String> awareness = Optional.empty();
    private static boolean unreadable;

    static int ordinal(String pod) {
        return Integer.parseInt(pod.substring(pod.lastIndexOf('-') + 1));
    }

    /** How many of the members that were last listed keep data. The others are about to be removed. */
    static synchronized int staying() {
        return staying;
    }

    /** The names of the nodes that are to hold no shards, separated by commas. Empty if the operator gives no list. */
    static synchronized Optional<String> excluded() {
        return excluded;
    }

    /** The node attributes over which the copies of a shard are spread. Empty if the operator gives no value. */
    static synchronized Optional<String> awareness() {
        return awareness;
    }

    /** The current list, or the last one that could be read. */
    static synchronized List<String> names() {
        try (var file = Files.newInputStream(Main.CONFIG)) {
            var config = json(file);
            if (!(config.get("members") instanceof List<?> listed) || listed.isEmpty()) {
                throw new IOException("no members");
            }
            names = listed.stream().map(String.class::cast).toList();
            staying = config.get("staying") instanceof Number count ? count.intValue() : names.size();
            excluded = Optional.ofNullable((List<?>) config.get("excluded"))
                .map(nodes -> String.join(",", nodes.stream().map(String.class::cast).toList()));
            awareness = Optional.ofNullable((String) config.get("awareness"));
            unreadable = false;
        } catch (IOException | RuntimeException error) {
            if (!unreadable) {
                LogManager.getLogger(Members.class).warn("cannot read {}: {}", Main.CONFIG, error.toString());
            }
            unreadable = true;
        }
        return names;
    }

    /** DNS may lack this pod or still have its predecessor's address; the pod's hosts file has its host name. */
    static InetAddress awaitOwnAddress() throws IOException, InterruptedException {
        for (var first = true; ; first = false) {
            var listed = names();
            for (var name : ORDINAL < listed.size() ? List.of(listed.get(ORDINAL), Main.NAME) : List.<String>of()) {
                for (var address : resolve(name)) {
                    if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                        return address;
                    }
                }
            }
            if (first) {
                LogManager.getLogger(Members.class).info("waiting until this member is listed and its name resolves");
            }
            Thread.sleep(Duration.ofSeconds(1));
        }
    }

    static List<TransportAddress> seeds() {
        return otherManagers().stream()
            .flatMap(name -> resolve(name).stream())
            .map(address -> new TransportAddress(address, TRANSPORT_PORT))
            .toList();
    }

    private static List<String> otherManagers() {
        var listed = names();
        return listed.stream().limit(MANAGERS).filter(name -> listed.indexOf(name) != ORDINAL).toList();
    }

    /** Nothing unless that very member answers and has read its volume. */
    static Optional<Member> ask(String name) {
        try {
            var connection = URI.create("http://" + name + ":" + Admin.PORT + "/status").toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(1000);
            connection.setReadTimeout(1000);
            try (var body = connection.getInputStream()) {
                return Optional.ofNullable((Map<?, ?>) json(body).get("member"))
                    .map(Member::fromJson)
                    .filter(member -> member.name().equals(name));
            }
        } catch (IOException | RuntimeException unknown) {
            return Optional.empty();
        }
    }

    private static List<InetAddress> resolve(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException notYet) {
            return List.of();
        }
    }

    private static Map<String, Object> json(InputStream input) {
        return XContentHelper.convertToMap(JsonXContent.jsonXContent, input, false);
    }

    /** What a member's volume holds: its node ID, and the IDs of the voters in the last cluster state it accepted. */
    record Member(String name, String id, long stateVersion, List<?> voters) {
        static Member fromJson(Map<?, ?> json) {
            var version = ((Number) json.get("stateVersion")).longValue();
            return new Member((String) json.get("name"), (String) json.get("id"), version, List.copyOf((List<?>) json.get("voters")));
        }

        Map<String, Object> toJson() {
            return Map.of("name", name, "id", id, "stateVersion", stateVersion, "voters", voters);
        }

        boolean empty() {
            return voters.isEmpty();
        }

        String pod() {
            return name.split("\\.")[0];
        }
    }
}
