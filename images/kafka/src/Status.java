package shop.kafka;

import java.util.List;

/**
 * The answer to /status, for the operator and the other members.
 *
 * @param volume null while it is empty
 * @param irreplaceable the members that must not join with an empty volume; null while the cluster does not answer
 * @param vacated the members that are about to be removed and hold no replica
 */
record Status(int member, boolean ready, boolean serves, String problem, String restartBlocker, Integer replicasMissing,
    Volume volume, List<Integer> irreplaceable, List<Integer> vacated) {}
