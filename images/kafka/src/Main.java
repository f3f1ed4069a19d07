package shop.kafka;

import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;

/** The program shop-kafka. */
public final class Main {
    public static void main(String[] arguments) {
        try {
            if (arguments.length == 0) {
                new Member().run();
            } else if (arguments[0].equals("--version")) {
                var build = new Properties();
                build.load(Admin.class.getResourceAsStream("/kafka/kafka-version.properties"));
                System.out.println("shop-kafka " + build.getProperty("version"));
            } else {
                System.err.println("usage: shop-kafka [--version]");
                System.exit(2);
            }
        } catch (Throwable error) {
            Member.LOG.error("cannot go on", error);
            Runtime.getRuntime().halt(1);
        }
    }
}
