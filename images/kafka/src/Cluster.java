package shop.kafka;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** One look at the cluster. `brokers` are those that are not fenced. */
record Cluster(Config config, QuorumInfo quorum, Set<Integer> brokers, Map<String, TopicDescription> topics) {
    private static final long VOTER_LAG_MILLIS = 4000;

    static Cluster observe(Admin admin, Config config) throws ExecutionException, InterruptedException {
        var quorum = admin.describeMetadataQuorum().quorumInfo().get();
        var brokers = admin.describeCluster().nodes().get().stream().map(Node::id).collect(Collectors.toSet());
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        return new Cluster(config, quorum, brokers, admin.describeTopics(names).allTopicNames().get());
    }

    static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    Map<Integer, String> voters() {
        return quorum.voters().stream()
            .collect(Collectors.toMap(ReplicaState::replicaId, voter -> voter.replicaDirectoryId().toString()));
    }

    boolean hasTopics() {
        return Reconciler.topics(config).stream().allMatch(topic -> topics.containsKey(topic.name()));
    }

    /** Whether every partition has a leader and as many in-sync replicas as its topic demands. */
    boolean writable(Admin admin) throws ExecutionException, InterruptedException {
        if (partitions().anyMatch(partition -> partition.leader() == null || partition.leader().isEmpty())) {
            return false;
        }
        // While one member grows to three, one replica is still enough.
        var doubtful = topics.values().stream()
            .filter(topic -> topic.partitions().stream().anyMatch(partition -> partition.replicas().size() > 1 && partition.isr().size() < 2))
            .map(topic -> Reconciler.resource(topic.name())).toList();
        return admin.describeConfigs(doubtful).all().get().values().stream()
            .allMatch(settings -> settings.get(Reconciler.MIN_IN_SYNC).value().equals("1"));
    }

    boolean inSync(int member) {
        return partitions().allMatch(partition -> ids(partition.isr()).contains(member) || !ids(partition.replicas()).contains(member));
    }

    int replicasMissing() {
        return partitions()
            .mapToInt(partition -> Math.max(config.replicationFactor(), partition.replicas().size()) - partition.isr().size())
            .sum();
    }

    /** Kafka would make the last in-sync replica of a partition its leader even if it came back empty, and truncate the others. */
    List<Integer> irreplaceable() {
        return members().filter(member -> partitions()
            .filter(partition -> partition.replicas().size() > 1 && ids(partition.replicas()).contains(member))
            .map(partition -> partition.isr().isEmpty() ? partition.lastKnownElr() : partition.isr())
            .anyMatch(complete -> complete == null || complete.stream().allMatch(node -> node.id() == member))).toList();
    }

    /** What is missing for full redundancy, or null. */
    String weakness() {
        // By the leader's clock.
        long now = quorum.voters().stream().mapToLong(Cluster::caughtUpAt).max().orElse(0);
        for (int member = 0; member < config.staying(); member++) {
            var name = config.members().get(member).split("\\.")[0];
            if (!brokers.contains(member)) {
                return name + " is not in the cluster";
            }
            if (member < Config.CONTROLLERS && !isCaughtUp(member, now)) {
                return name + " has not caught up with the controller quorum";
            }
        }
        return replicasMissing() > 0 ? "replicas of some partitions are not in sync" : null;
    }

    List<Integer> holding() {
        return partitions().flatMap(partition -> ids(partition.replicas()).stream()).distinct().sorted().toList();
    }

    /** Empty if there is no such partition. */
    List<Integer> replicas(String topic, int number) {
        return Stream.ofNullable(topics.get(topic)).flatMap(found -> found.partitions().stream())
            .filter(partition -> partition.partition() == number).flatMap(partition -> ids(partition.replicas()).stream()).toList();
    }

    private boolean isCaughtUp(int member, long now) {
        return quorum.voters().stream().anyMatch(voter -> voter.replicaId() == member && now - caughtUpAt(voter) < VOTER_LAG_MILLIS);
    }

    private static long caughtUpAt(ReplicaState voter) {
        return voter.lastCaughtUpTimestamp().orElse(0);
    }

    private Stream<Integer> members() {
        return IntStream.range(0, config.members().size()).boxed();
    }

    private Stream<TopicPartitionInfo> partitions() {
        return topics.values().stream().flatMap(topic -> topic.partitions().stream());
    }
}
