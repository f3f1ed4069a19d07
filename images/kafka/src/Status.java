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
 * The answer to /status, for the operator and the other members.
 *
 * @param volume null while it is empty
 * @param irreplaceable the members that must not join with an empty volume; null while the cluster does not answer
 * @param staying the number in the configuration that this member has read
 * @param holding the members that have a replica; null while the cluster does not answer
 * @param layout null unless this member leads the quorum of a cluster with more than three members
 */
record Status(int member, boolean ready, boolean serves, String problem, String restartBlocker, Integer replicasMissing,
    Volume volume, List<Integer> irreplaceable, Integer staying, List<Integer> holding, Layout layout) {

    static Status withoutCluster(boolean ready, boolean serves, String problem, String restartBlocker, Volume volume) {
        var config = Config.current();
        return new Status(Config.ME, ready, serves, problem, restartBlocker, null, volume, null, config == null ? null : config.staying(), null, null);
    }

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
}
