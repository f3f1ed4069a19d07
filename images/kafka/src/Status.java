package shop.kafka;

import java.util.List;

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
}
