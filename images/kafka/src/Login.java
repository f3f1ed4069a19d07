package shop.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;

/** Both sides of SASL/PLAIN. Passwords are read at every login. */
public final class Login {
    static final String BROKER = "_broker";

    public static final class Server implements AuthenticateCallbackHandler {
        private Listener listener;

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            listener = Listener.valueOf((String) entries.getFirst().getOptions().get("listener"));
        }

        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            String file = null;
            for (var callback : callbacks) {
                switch (callback) {
                    case NameCallback name -> file = acceptedFile(name.getDefaultName());
                    case PlainAuthenticateCallback login -> login.authenticated(file != null && lists(file, login.password()));
                    default -> throw new UnsupportedCallbackException(callback);
                }
            }
        }

        /** Null if this listener is not for that user. */
        private String acceptedFile(String name) {
            var config = Config.current();
            return switch (listener) {
                case CONTROLLERS, BROKERS -> name.equals(BROKER) ? config.broker().acceptedFile() : null;
                case SERVICES, SUBSCRIBERS -> config.users().stream()
                    .filter(user -> user.name().equals(name) && user.subscriber() == (listener == Listener.SUBSCRIBERS))
                    .findAny().map(Config.User::acceptedFile).orElse(null);
            };
        }

        private static boolean lists(String file, char[] password) {
            var given = new String(password).getBytes(UTF_8);
            try {
                return Files.readAllLines(Path.of(file)).stream()
                    .anyMatch(line -> !line.isBlank() && MessageDigest.isEqual(given, line.getBytes(UTF_8)));
            } catch (IOException notThereYet) {
                return false;
            }
        }

        @Override
        public void close() {}
    }

    public static final class Client implements AuthenticateCallbackHandler {
        private boolean subscriber;

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            subscriber = Listener.SUBSCRIBERS.name().equals(entries.getFirst().getOptions().get("listener"));
        }

        @Override
        public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
            for (var callback : callbacks) {
                switch (callback) {
                    case NameCallback name -> name.setName(subscriber ? System.getenv("KAFKA_USER") : BROKER);
                    case PasswordCallback password -> password.setPassword(password().toCharArray());
                    default -> throw new UnsupportedCallbackException(callback);
                }
            }
        }

        private String password() throws IOException {
            if (subscriber) {
                return System.getenv().getOrDefault("KAFKA_PASSWORD", "");
            }
            return Files.readString(Path.of(Config.current().broker().passwordFile())).lines().findFirst().orElse("");
        }

        @Override
        public void close() {}
    }
}
