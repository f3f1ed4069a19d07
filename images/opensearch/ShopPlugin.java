package shop.search;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.opensearch.action.ActionRequest;
import org.opensearch.action.search.SearchAction;
import org.opensearch.action.support.ActionFilter;
import org.opensearch.common.network.NetworkService;
import org.opensearch.common.settings.Settings;
import org.opensearch.core.action.ActionListener;
import org.opensearch.discovery.SeedHostsProvider;
import org.opensearch.plugins.ActionPlugin;
import org.opensearch.plugins.DiscoveryPlugin;
import org.opensearch.plugins.Plugin;
import org.opensearch.plugins.SecureSettingsFactory;
import org.opensearch.transport.TransportService;

/** Gives OpenSearch the members and the certificates, and counts searches. */
public final class ShopPlugin extends Plugin implements ActionPlugin, DiscoveryPlugin {
    /** OpenSearch's own count is per shard and restarts with each index. */
    static final LongAdder QUERIES = new LongAdder();

    @Override
    public Map<String, Supplier<SeedHostsProvider>> getSeedHostProviders(TransportService transport, NetworkService network) {
        return Map.of("members", () -> resolver -> Members.seeds());
    }

    @Override
    public Optional<SecureSettingsFactory> getSecureSettingFactory(Settings settings) {
        return Optional.ofNullable(Main.TLS).map(folder -> new MutualTls(new Certificates(Path.of(folder))));
    }

    @Override
    public List<ActionFilter> getActionFilters() {
        return List.of(new ActionFilter.Simple() {
            @Override
            public int order() {
                return 0;
            }

            @Override
            protected boolean apply(String action, ActionRequest request, ActionListener<?> listener) {
                if (action.equals(SearchAction.NAME)) {
                    QUERIES.increment();
                }
                return true;
            }
        });
    }
}
