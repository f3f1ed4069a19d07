package shop.kafka;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/** Kafka's ports, and the settings of both ends of a connection. */
enum Listener {
    SERVICES(9092), CONTROLLERS(9093), BROKERS(9094), SUBSCRIBERS(9095);

    private static final String PROTOCOL = Config.TLS == null ? "SASL_PLAINTEXT" : "SASL_SSL";
    private final int port;

    Listener(int port) {
        this.port = port;
    }

    String at(String host) {
        return host + ":" + port;
    }

    Properties client(Config config) {
        var settings = common();
        settings.put("bootstrap.servers", at(config.host()));
        settings.put("security.protocol", PROTOCOL);
        settings.put("sasl.mechanism", "PLAIN");
        settings.put("sasl.jaas.config", jaas());
        settings.put("enable.metrics.push", "false");
        return settings;
    }

    static Properties server(Config config) {
        var settings = common();
        var own = Arrays.stream(values()).filter(listener -> Config.IS_CONTROLLER || listener != CONTROLLERS).toList();
        settings.put("process.roles", Config.IS_CONTROLLER ? "broker,controller" : "broker");
        // A new controller becomes a voter, and first removes the voter that had its node ID.
        settings.put("controller.quorum.auto.join.enable", String.valueOf(Config.IS_CONTROLLER));
        settings.put("listeners", each(own, listener -> listener + "://" + listener.at(Config.BIND)));
        settings.put("advertised.listeners", each(own, listener -> listener + "://" + listener.at(config.host())));
        settings.put("listener.security.protocol.map", each(List.of(values()), listener -> listener + ":" + PROTOCOL));
        settings.put("controller.quorum.bootstrap.servers",
            config.controllers().stream().map(CONTROLLERS::at).collect(Collectors.joining(",")));
        settings.put("super.users", "User:" + Login.BROKER);
        for (var listener : values()) {
            var prefix = "listener.name." + listener.name().toLowerCase(Locale.ROOT);
            settings.put(prefix + ".plain.sasl.jaas.config", listener.jaas());
            settings.put(prefix + ".plain.sasl.server.callback.handler.class", Login.Server.class.getName());
            settings.put(prefix + ".ssl.client.auth", listener == SUBSCRIBERS ? "none" : "required");
        }
        return settings;
    }

    private static Properties common() {
        var settings = new Properties();
        settings.put("sasl.client.callback.handler.class", Login.Client.class.getName());
        settings.put("ssl.engine.factory.class", Tls.class.getName());
        settings.put("metric.reporters", "");
        // The old address of a pod may stay silent.
        settings.put("socket.connection.setup.timeout.ms", "3000");
        settings.put("socket.connection.setup.timeout.max.ms", "6000");
        return settings;
    }

    private String jaas() {
        return PlainLoginModule.class.getName() + " required listener=" + this + ";";
    }

    private static String each(List<Listener> listeners, Function<Listener, String> entry) {
        return listeners.stream().map(entry).collect(Collectors.joining(","));
    }
}
