package shop.kafka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Makes ACLs, quotas and topics what the configuration says. */
record Reconciler(Admin admin, Config config, Cluster cluster) {
    static final String MIN_IN_SYNC = "min.insync.replicas";
    private static final Map<String, Double> QUOTA = Map.of("consumer_byte_rate", 2.0 * 1024 * 1024, "request_percentage", 25.0);
    private static final Config.Topic OFFSETS =
        new Config.Topic("__consumer_offsets", 3, null, Map.of("cleanup.policy", "compact", "segment.bytes", "8388608"), null);

    private interface Step {
        void run() throws ExecutionException, InterruptedException;
    }

    static List<Config.Topic> topics(Config config) {
        var topics = new ArrayList<>(config.topics());
        topics.add(OFFSETS);
        return topics;
    }

    static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    /** Returns what failed, or null. A failure does not hold up the other steps. */
    String run() throws InterruptedException {
        List<Step> steps = List.of(this::acls, this::quotas, this::create, this::configure,
            config.isPlacedByOperator() ? this::reassign : this::replicate);
        String problem = null;
        for (var step : steps) {
            try {
                step.run();
            } catch (ExecutionException error) {
                Member.LOG.warn("cannot apply the configuration: {}", Member.reason(error));
                problem = "Kafka does not take the configuration of topics and users: " + error.getCause().getClass().getSimpleName();
            }
        }
        return problem;
    }

    boolean hasAcls() throws ExecutionException, InterruptedException {
        return admin.describeAcls(AclBindingFilter.ANY).values().get().containsAll(wantedAcls());
    }

    private Set<AclBinding> wantedAcls() {
        var acls = new HashSet<AclBinding>();
        for (var user : config.users()) {
            user.read().forEach(topic -> acls.add(allow(user, AclOperation.READ, ResourceType.TOPIC, topic, PatternType.LITERAL)));
            user.write().forEach(topic -> acls.add(allow(user, AclOperation.WRITE, ResourceType.TOPIC, topic, PatternType.LITERAL)));
            if (user.subscriber()) {
                acls.add(allow(user, AclOperation.READ, ResourceType.GROUP, user.name() + ".", PatternType.PREFIXED));
            }
        }
        return acls;
    }

    private static AclBinding allow(Config.User user, AclOperation operation, ResourceType type, String name, PatternType pattern) {
        return new AclBinding(
            new ResourcePattern(type, name, pattern),
            new AccessControlEntry("User:" + user.name(), "*", operation, AclPermissionType.ALLOW));
    }

    private void acls() throws ExecutionException, InterruptedException {
        var wanted = wantedAcls();
        var present = admin.describeAcls(AclBindingFilter.ANY).values().get();
        var surplus = present.stream().filter(acl -> !wanted.contains(acl)).map(AclBinding::toFilter).toList();
        if (!surplus.isEmpty()) {
            admin.deleteAcls(surplus).all().get();
            Member.LOG.info("deleted {} ACLs", surplus.size());
        }
        wanted.removeAll(present);
        if (!wanted.isEmpty()) {
            admin.createAcls(wanted).all().get();
            Member.LOG.info("created {} ACLs", wanted.size());
        }
    }

    private void quotas() throws ExecutionException, InterruptedException {
        var present = new HashMap<>(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
        var changes = new ArrayList<ClientQuotaAlteration>();
        for (var user : config.users()) {
            var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user.name()));
            if (user.subscriber() && !QUOTA.equals(present.remove(entity))) {
                changes.add(new ClientQuotaAlteration(entity,
                    QUOTA.keySet().stream().map(key -> new ClientQuotaAlteration.Op(key, QUOTA.get(key))).toList()));
            }
        }
        present.forEach((entity, quota) -> changes.add(new ClientQuotaAlteration(entity,
            quota.keySet().stream().map(key -> new ClientQuotaAlteration.Op(key, null)).toList())));
        if (!changes.isEmpty()) {
            admin.alterClientQuotas(changes).all().get();
        }
    }

    private void create() throws ExecutionException, InterruptedException {
        var missing = new ArrayList<NewTopic>();
        for (var topic : topics(config)) {
            if (!cluster.topics().containsKey(topic.name())) {
                var replicas = new HashMap<Integer, List<Integer>>();
                IntStream.range(0, topic.partitions()).forEach(partition -> replicas.put(partition,
                    topic.replicas() == null ? onControllers(topic.name(), partition) : topic.replicas().get(partition)));
                missing.add(new NewTopic(topic.name(), replicas).configs(settings(topic, config.replicationFactor() == 3)));
            }
        }
        // Replicas can be given only to members that have joined once.
        boolean haveJoined = cluster.voters().size() >= config.controllers().size()
            && config.topics().stream().flatMap(topic -> Stream.ofNullable(topic.replicas())).flatMap(List::stream)
                .allMatch(cluster.brokers()::containsAll);
        if (!missing.isEmpty() && haveJoined) {
            admin.createTopics(missing).all().get();
            Member.LOG.info("created the topics {}", missing.stream().map(NewTopic::name).toList());
        }
    }

    private void configure() throws ExecutionException, InterruptedException {
        var topics = topics(config).stream().filter(topic -> cluster.topics().containsKey(topic.name())).toList();
        var described = admin.describeConfigs(topics.stream().map(topic -> resource(topic.name())).toList()).all().get();
        var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        for (var topic : topics) {
            var present = described.get(resource(topic.name()));
            // Raised when that stops no writer, and never lowered.
            var wanted = settings(topic, !present.get(MIN_IN_SYNC).value().equals("1")
                || cluster.topics().get(topic.name()).partitions().stream().allMatch(partition -> partition.isr().size() > 1));
            topic.keep().forEach(wanted::remove);
            var operations = new ArrayList<AlterConfigOp>();
            for (var entry : present.entries()) {
                if (entry.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG || topic.keep().contains(entry.name())) {
                    continue;
                }
                if (!wanted.containsKey(entry.name())) {
                    operations.add(new AlterConfigOp(entry, AlterConfigOp.OpType.DELETE));
                }
                wanted.remove(entry.name(), entry.value());
            }
            wanted.forEach((key, value) -> operations.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
            if (!operations.isEmpty()) {
                changes.put(resource(topic.name()), operations);
            }
        }
        if (!changes.isEmpty()) {
            admin.incrementalAlterConfigs(changes).all().get();
            Member.LOG.info("configured the topics {}", changes.keySet().stream().map(ConfigResource::name).toList());
        }
    }

    private static Map<String, String> settings(Config.Topic topic, boolean replicated) {
        var settings = new HashMap<>(topic.config());
        settings.put(MIN_IN_SYNC, replicated ? "2" : "1");
        return settings;
    }

    /** Copies every partition to all members when one member has grown to three. */
    private void replicate() throws ExecutionException, InterruptedException {
        // A member is away, or our list of members is not yet the newest.
        if (cluster.brokers().size() != config.members().size() || !cluster.brokers().equals(cluster.voters().keySet())) {
            return;
        }
        var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        cluster.topics().forEach((name, topic) -> topic.partitions().forEach(partition -> {
            var wanted = onControllers(name, partition.partition());
            if (!Cluster.ids(partition.replicas()).containsAll(wanted)) {
                moves.put(new TopicPartition(name, partition.partition()), Optional.of(new NewPartitionReassignment(wanted)));
            }
        }));
        alter(moves);
    }

    /** Applies the operator's reassignments. The file may be a minute old, so each is skipped unless its premise still holds. */
    private void reassign() throws ExecutionException, InterruptedException {
        var running = admin.listPartitionReassignments().reassignments().get();
        var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        for (var asked : config.reassignments()) {
            var partition = new TopicPartition(asked.topic(), asked.partition());
            boolean applies = asked.to() == null
                ? running.containsKey(partition) && running.get(partition).replicas().equals(asked.from())
                : running.isEmpty() && cluster.replicas(asked.topic(), asked.partition()).equals(asked.from());
            if (applies) {
                moves.put(partition, Optional.ofNullable(asked.to()).map(NewPartitionReassignment::new));
            }
        }
        alter(moves);
    }

    private void alter(Map<TopicPartition, Optional<NewPartitionReassignment>> moves) throws ExecutionException, InterruptedException {
        if (!moves.isEmpty()) {
            admin.alterPartitionReassignments(moves).all().get();
            Member.LOG.info("reassigning the partitions {}", moves.keySet());
        }
    }

    private List<Integer> onControllers(String topic, int partition) {
        return IntStream.range(0, config.replicationFactor())
            .mapToObj(replica -> Math.floorMod((long) topic.hashCode() + partition + replica, config.controllers().size())).toList();
    }
}
