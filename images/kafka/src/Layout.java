package shop.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * Where the replicas are. The operator decides from this report where they go.
 *
 * @param epoch the epoch of the quorum's leader
 * @param brokers the members that are not fenced
 */
record Layout(long epoch, Set<Integer> brokers, Map<String, Topic> topics) {
    /** The partitions are in the order of their numbers. */
    record Topic(long retentionBytes, List<Partition> partitions) {}

    /** During a reassignment, `replicas` has both the old and the new members. */
    record Partition(List<Integer> replicas, List<Integer> inSync, List<Integer> adding, List<Integer> removing) {}

    /** Returns null if Kafka does not answer. */
    static Layout observe(Admin admin, Cluster cluster) throws InterruptedException {
        try {
            var running = admin.listPartitionReassignments().reassignments().get();
            var settings = admin.describeConfigs(cluster.topics().keySet().stream().map(Reconciler::resource).toList()).all().get();
            var topics = new TreeMap<String, Topic>();
            cluster.topics().forEach((name, topic) -> {
                var partitions = new ArrayList<Partition>();
                for (var partition : topic.partitions()) {
                    var move = running.get(new TopicPartition(name, partition.partition()));
                    var inSync = Cluster.ids(partition.isr());
                    partitions.add(move == null
                        ? new Partition(Cluster.ids(partition.replicas()), inSync, List.of(), List.of())
                        : new Partition(move.replicas(), inSync, move.addingReplicas(), move.removingReplicas()));
                }
                var retention = settings.get(Reconciler.resource(name)).get("retention.bytes").value();
                topics.put(name, new Topic(Long.parseLong(retention), partitions));
            });
            return new Layout(cluster.quorum().leaderEpoch(), cluster.brokers(), topics);
        } catch (ExecutionException error) {
            Member.LOG.warn("cannot read where the replicas are: {}", Member.reason(error));
            return null;
        }
    }
}
