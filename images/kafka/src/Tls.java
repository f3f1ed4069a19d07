package shop.kafka;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** Gives every new connection the certificates that are in the folder now. */
public final class Tls implements SslEngineFactory {
    private final Map<String, Object> settings = new HashMap<>();
    private Map<String, Password> loaded;
    private DefaultSslEngineFactory factory;

    @Override
    public void configure(Map<String, ?> configs) {
        settings.putAll(configs);
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.truststore.type", "PEM");
        current();
    }

    private synchronized DefaultSslEngineFactory current() {
        try {
            var files = Map.of(
                "ssl.truststore.certificates", read("ca.crt"),
                "ssl.keystore.certificate.chain", read("tls.crt"),
                "ssl.keystore.key", read("tls.key"));
            if (!files.equals(loaded)) {
                loaded = files;
                settings.putAll(files);
                var next = new DefaultSslEngineFactory();
                next.configure(settings);
                factory = next;
            }
        } catch (IOException | KafkaException error) {
            if (factory == null) {
                throw new KafkaException("cannot load the certificates", error);
            }
            Member.LOG.warn("keeping the previous certificates", error);
        }
        return factory;
    }

    private static Password read(String name) throws IOException {
        return new Password(Files.readString(Path.of(Config.TLS, name)));
    }

    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
        return current().createClientSslEngine(host, port, identification);
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
        return current().createServerSslEngine(host, port);
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> configs) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
    }

    @Override
    public KeyStore keystore() {
        return current().keystore();
    }

    @Override
    public KeyStore truststore() {
        return current().truststore();
    }

    @Override
    public void close() {}
}
