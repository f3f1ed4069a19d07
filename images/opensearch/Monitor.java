package shop.search;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.lucene.store.AlreadyClosedException;
import org.opensearch.OpenSearchException;
import org.opensearch.cluster.ClusterState;
import org.opensearch.cluster.coordination.CoordinationMetadata.VotingConfiguration;
import org.opensearch.cluster.coordination.Coordinator;
import org.opensearch.cluster.metadata.IndexMetadata;
import org.opensearch.cluster.metadata.Metadata;
import org.opensearch.cluster.routing.IndexShardRoutingTable;
import org.opensearch.cluster.routing.allocation.DiskThresholdSettings;
import org.opensearch.cluster.service.ClusterService;
import org.opensearch.common.settings.Settings;
import org.opensearch.core.action.ActionListener;
import org.opensearch.discovery.Discovery;
import org.opensearch.gateway.GatewayService;
import org.opensearch.indices.IndicesService;
import org.opensearch.node.Node;
import shop.search.Admin.Allocation;
import shop.search.Admin.Report;
import shop.search.Members.Member;

/** Judges the cluster from this node's copy of its state, founds it, and retries what OpenSearch gives up. */
final class Monitor {
    private static final Logger LOG = LogManager.getLogger(Monitor.class);
    private static final String ALIAS = "products";
    /** The client asks for `auto_expand_replicas: 0-2`. */
    private static final int MAX_COPIES = 3;
    private static final String EXCLUDED = "cluster.routing.allocation.exclude._name";
    private static final String AWARENESS = "cluster.routing.allocation.awareness.attributes";
    private static final int CHECKS_PER_RETRY = 60;
    private static final int CHECKS_PER_COUNT = 10;

    private final Node node;
    private final Coordinator coordinator;
    private final ClusterService cluster;
    private final IndicesService indices;
    private final long lowWatermark;
    private long checks;
    private volatile Long counted;

    Monitor(Node node) {
        this.node = node;
        coordinator = (Coordinator) node.injector().getInstance(Discovery.class);
        cluster = node.injector().getInstance(ClusterService.class);
        indices = node.injector().getInstance(IndicesService.class);
        var setting = DiskThresholdSettings.CLUSTER_ROUTING_ALLOCATION_LOW_DISK_WATERMARK_SETTING;
        lowWatermark = node.settings().getAsBytesSize(setting.getKey(), null).getBytes();
    }

    Report check() {
        var names = Members.names();
        var state = cluster.state();
        var accepted = coordinator.getLastAcceptedState();
        var voters = List.copyOf(accepted.getLastAcceptedConfiguration().getNodeIds());
        var self = new Member(names.get(Members.ORDINAL), cluster.localNode().getId(), accepted.version(), voters);
        var free = Main.DATA.toFile().getUsableSpace();
        var lowSpace = free < lowWatermark ? "the volume of " + Main.NAME + " is almost full: enlarge the volumes" : null;
        var metrics = new TreeMap<String, Number>(Map.of(
            "free_space_bytes", free,
            "shop_engine_heap_used_ratio", heapUsedRatio(),
            "shop_search_queries_total", ShopPlugin.QUERIES.sum()));

        if (state.nodes().getClusterManagerNode() == null || state.blocks().hasGlobalBlock(GatewayService.STATE_NOT_RECOVERED_BLOCK)) {
            var problem = foundOrExplain(names, self) + (lowSpace == null ? "" : "; " + lowSpace);
            return new Report(false, false, problem, names.size() == 1 ? null : "there is no cluster manager", self, metrics, null);
        }
        if (++checks % CHECKS_PER_RETRY == 0 && state.nodes().isLocalNodeElectedClusterManager()) {
            retryFailedShards(state);
        }
        var staying = Members.staying();
        if (state.nodes().isLocalNodeElectedClusterManager()) {
            Members.excluded().ifPresent(wanted -> exclude(state, wanted));
            Members.awareness().ifPresent(wanted -> setAwareness(state, wanted));
        }

        var shards = shards(state);
        // Counted against the list, because OpenSearch lowers the number of replicas when a node leaves.
        var copies = Math.min(MAX_COPIES, names.size());
        var missing = shards.stream().mapToInt(shard -> Math.max(0, copies - shard.activeShards().size())).sum();
        if (!shards.isEmpty()) {
            metrics.put("shop_engine_replicas_missing", missing);
            documents(shards).or(() -> documentsOfCluster(state)).ifPresent(count -> metrics.put("shop_search_documents", count));
        }
        var searchable = !shards.isEmpty() && shards.stream().allMatch(shard -> shard.primaryShard().active());
        var outage = first(diskBlock(state), searchable ? null : "the index is being built");
        // An index that is lost anyway holds up no restart.
        var fragile = first(absence(state, staying), searchable && missing > 0 ? "replicas of the index are missing" : null);
        var serves = searchable && shards.stream().noneMatch(shard -> readOnly(state, shard.shardId().getIndexName()));
        return new Report(true, serves, first(outage, lowSpace, fragile), names.size() == 1 ? null : fragile, self, metrics, allocation(state));
    }

    /** Founds the cluster if this is the first member and all are empty. Returns why there is no manager. */
    private String foundOrExplain(List<String> names, Member self) {
        var known = names.stream().flatMap(name -> name.equals(self.name()) ? Stream.of(self) : Members.ask(name).stream()).toList();
        var unknown = names.size() - known.size();
        var withData = known.stream().filter(member -> !member.empty()).toList();
        if (withData.isEmpty()) {
            if (unknown > 0) {
                return "a new cluster waits until all of its members run";
            }
            if (Members.ORDINAL == 0) {
                // OpenSearch gives the others their votes when they join.
                coordinator.setInitialConfiguration(new VotingConfiguration(Set.of(self.id())));
            }
            return "the cluster is being founded";
        }
        // A member that only holds data does not store the voters.
        var managers = known.stream().filter(member -> names.indexOf(member.name()) < Members.MANAGERS).toList();
        var voters = managers.stream().filter(member -> !member.empty())
            .max(Comparator.comparingLong(Member::stateVersion)).<List<?>>map(Member::voters).orElse(List.of());
        var silent = Math.min(Members.MANAGERS, names.size()) - managers.size();
        var possibleVotes = silent + managers.stream().filter(member -> voters.contains(member.id())).count();
        if (2 * possibleVotes <= voters.size()) {
            return "the majority of the volumes is lost: delete the volume claim and the pod of "
                + String.join(" and ", withData.stream().map(Member::pod).toList())
                + " too; the index is then rebuilt from the database";
        }
        return "there is no cluster manager: a majority of the members must run and reach each other";
    }

    /** OpenSearch gives a shard up after five failures, even if their cause passes. */
    private void retryFailedShards(ClusterState state) {
        var shards = state.routingTable().allShards().stream();
        if (shards.anyMatch(shard -> shard.unassigned() && shard.unassignedInfo().getNumFailedAllocations() > 0)) {
            node.client().admin().cluster().prepareReroute().setRetryFailed(true).execute(
                ActionListener.wrap(done -> LOG.info("retrying failed shards"), error -> LOG.warn("cannot retry failed shards", error)));
        }
    }

    /** The ordinals of the members that are in the cluster. */
    private static Set<Integer> present(ClusterState state) {
        return state.nodes().getNodes().values().stream().map(it -> Members.ordinal(it.getName())).collect(Collectors.toSet());
    }

    private void exclude(ClusterState state, String wanted) {
        if (!wanted.equals(excluded(state))) {
            node.client().admin().cluster().prepareUpdateSettings().setPersistentSettings(setting(EXCLUDED, wanted))
                .execute(logging(EXCLUDED, wanted));
        }
    }

    /** The setting is transient, so that it does not outlast a restart of all members with an image that knows no zones. */
    private void setAwareness(ClusterState state, String wanted) {
        if (!wanted.equals(state.metadata().transientSettings().get(AWARENESS, ""))) {
            node.client().admin().cluster().prepareUpdateSettings().setTransientSettings(setting(AWARENESS, wanted))
                .execute(logging(AWARENESS, wanted));
        }
    }

    private static Settings.Builder setting(String key, String value) {
        return value.isEmpty() ? Settings.builder().putNull(key) : Settings.builder().put(key, value);
    }

    private static <T> ActionListener<T> logging(String key, String value) {
        return ActionListener.wrap(done -> LOG.info("{} is [{}]", key, value), error -> LOG.warn("cannot set {}", key, error));
    }

    private static Allocation allocation(ClusterState state) {
        var holding = new TreeSet<Integer>();
        for (var node : state.getRoutingNodes()) {
            if (node.size() > 0 && node.node() != null) {
                holding.add(Members.ordinal(node.node().getName()));
            }
        }
        return new Allocation(List.copyOf(holding), Stream.of(excluded(state).split(",")).filter(name -> !name.isEmpty()).toList());
    }

    private static String excluded(ClusterState state) {
        return state.metadata().persistentSettings().get(EXCLUDED, "");
    }

    private static List<IndexShardRoutingTable> shards(ClusterState state) {
        return Stream.ofNullable(state.metadata().getIndicesLookup().get(ALIAS))
            .flatMap(alias -> alias.getIndices().stream())
            .flatMap(index -> Stream.ofNullable(state.routingTable().index(index.getIndex())))
            .flatMap(index -> index.shards().values().stream())
            .toList();
    }

    private static String diskBlock(ClusterState state) {
        if (state.metadata().indices().keySet().stream().anyMatch(index -> readOnly(state, index))) {
            return "a volume is full, so the index takes no writes: enlarge the volumes";
        }
        if (state.blocks().hasGlobalBlockWithId(Metadata.CLUSTER_CREATE_INDEX_BLOCK.id())) {
            return "the volumes are too full for a new index: enlarge them";
        }
        return null;
    }

    private static boolean readOnly(ClusterState state, String index) {
        return state.blocks().hasIndexBlock(index, IndexMetadata.INDEX_READ_ONLY_ALLOW_DELETE_BLOCK);
    }

    private static String absence(ClusterState state, int members) {
        if (!IntStream.range(0, members).allMatch(present(state)::contains)) {
            return "a member is missing from the cluster";
        }
        var voting = state.getLastCommittedConfiguration().getNodeIds().stream().filter(state.nodes()::nodeExists).count();
        return voting < Math.min(Members.MANAGERS, members) ? "a member has no vote yet" : null;
    }

    /** Known only to a member that has a copy of every shard. */
    private Optional<Long> documents(List<IndexShardRoutingTable> shards) {
        var count = 0L;
        for (var routing : shards) {
            var shard = indices.getShardOrNull(routing.shardId());
            if (shard == null || !shard.routingEntry().active()) {
                return Optional.empty();
            }
            try {
                count += shard.docStats().getCount();
            } catch (AlreadyClosedException | OpenSearchException closed) {
                return Optional.empty();
            }
        }
        return Optional.of(count);
    }

    /** The cluster manager asks the others in the background, and returns their last answer. */
    private Optional<Long> documentsOfCluster(ClusterState state) {
        if (!state.nodes().isLocalNodeElectedClusterManager() || state.nodes().getSize() <= MAX_COPIES) {
            counted = null;
        } else if (checks % CHECKS_PER_COUNT == 0) {
            node.client().admin().indices().prepareStats(ALIAS).clear().setDocs(true).execute(ActionListener.wrap(
                stats -> counted = stats.getFailedShards() == 0 ? stats.getPrimaries().getDocs().getCount() : null,
                error -> counted = null));
        }
        return Optional.ofNullable(counted);
    }

    /** After the last collections, so that garbage does not count. */
    private static double heapUsedRatio() {
        var used = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
            .sum();
        return (double) used / Runtime.getRuntime().maxMemory();
    }

    private static String first(String... reasons) {
        return Stream.of(reasons).flatMap(Stream::ofNullable).findFirst().orElse(null);
    }
}
