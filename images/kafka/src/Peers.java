package shop.kafka;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The members whose admin ports answer, this one included. */
record Peers(Map<Integer, Status> answers) {
    static Peers ask(Config config) {
        var answers = new TreeMap<Integer, Status>();
        for (int member = 0; member < config.members().size(); member++) {
            try {
                var url = URI.create("http://" + config.members().get(member) + ":" + AdminPort.PORT + "/status").toURL();
                var connection = url.openConnection();
                connection.setConnectTimeout(1000);
                connection.setReadTimeout(2000);
                try (var body = connection.getInputStream()) {
                    var answer = Config.JSON.readTree(body);
                    // A stale address may belong to another pod by now.
                    if (answer.path("member").asInt(-1) == member && answer.has("volume")) {
                        answers.put(member, Config.JSON.treeToValue(answer, Status.class));
                    }
                }
            } catch (IOException away) {
                // Nothing is known about this one.
            }
        }
        return new Peers(answers);
    }

    boolean allEmpty(Config config) {
        return answers.size() == config.members().size() && answers.values().stream().allMatch(peer -> peer.volume() == null);
    }

    /** What only a person can resolve, or null. */
    String deadEnd() {
        var volumes = answers.values().stream().map(Status::volume).filter(Objects::nonNull).toList();
        if (volumes.stream().map(Volume::clusterId).distinct().count() > 1) {
            return "the members' volumes belong to different Kafka clusters: delete the volumes and pods of the cluster to give up";
        }
        var informed = volumes.stream().filter(volume -> !volume.voters().isEmpty()).toList();
        boolean noQuorum = answers.values().stream().allMatch(peer -> peer.irreplaceable() == null);
        if (noQuorum && !informed.isEmpty() && informed.stream().allMatch(volume -> majorityLost(volume.voters()))) {
            return "the volumes of a majority of the members are lost: bring them back, or delete the volumes and pods of "
                + "all members at once, and Kafka starts again with empty topics";
        }
        return null;
    }

    private boolean majorityLost(Map<Integer, String> voters) {
        long lost = answers.values().stream()
            .filter(peer -> voters.containsKey(peer.member()))
            .filter(peer -> peer.volume() == null || !peer.volume().directoryId().equals(voters.get(peer.member())))
            .count();
        return lost * 2 >= voters.size();
    }
}
