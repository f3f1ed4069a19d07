package shop.search;

import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.opensearch.common.settings.Settings;
import org.opensearch.http.HttpServerTransport;
import org.opensearch.plugins.SecureAuxTransportSettingsProvider;
import org.opensearch.plugins.SecureHttpTransportSettingsProvider;
import org.opensearch.plugins.SecureSettingsFactory;
import org.opensearch.plugins.SecureTransportSettingsProvider;
import org.opensearch.plugins.TransportExceptionHandler;
import org.opensearch.transport.Transport;

/** Both ends on both ports need a certificate of the shop. Members call each other by address, so no name is checked. */
record MutualTls(Certificates certificates) implements SecureSettingsFactory {
    private Optional<SSLEngine> engine(boolean client) {
        var engine = certificates.current().createSSLEngine();
        engine.setUseClientMode(client);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        return Optional.of(engine);
    }

    @Override
    public Optional<SecureTransportSettingsProvider> getSecureTransportSettingsProvider(Settings unused) {
        return Optional.of(new SecureTransportSettingsProvider() {
            @Override
            public Optional<SSLEngine> buildSecureServerTransportEngine(Settings settings, Transport transport) {
                return engine(false);
            }

            @Override
            public Optional<SSLEngine> buildSecureClientTransportEngine(Settings settings, String host, int port) {
                return engine(true);
            }

            @Override
            public Optional<TransportExceptionHandler> buildServerTransportExceptionHandler(Settings settings, Transport transport) {
                return Optional.empty();
            }
        });
    }

    @Override
    public Optional<SecureHttpTransportSettingsProvider> getSecureHttpTransportSettingsProvider(Settings unused) {
        return Optional.of(new SecureHttpTransportSettingsProvider() {
            @Override
            public Optional<SSLEngine> buildSecureHttpServerEngine(Settings settings, HttpServerTransport transport) {
                return engine(false);
            }

            @Override
            public Optional<TransportExceptionHandler> buildHttpServerExceptionHandler(Settings settings, HttpServerTransport transport) {
                return Optional.empty();
            }
        });
    }

    @Override
    public Optional<SecureAuxTransportSettingsProvider> getSecureAuxTransportSettingsProvider(Settings unused) {
        return Optional.empty();
    }
}
