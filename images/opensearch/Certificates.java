package shop.search;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The PEM files of a folder, read again for every connection. */
final class Certificates {
    private static final Logger LOG = LogManager.getLogger(Certificates.class);

    private record Pem(String authorities, String chain, String key) {}

    private final Path folder;
    private Pem seen;
    private SSLContext context;

    Certificates(Path folder) {
        this.folder = folder;
        current();
    }

    /** Files that are unusable, as in the middle of a replacement, leave the former ones in force. */
    synchronized SSLContext current() {
        try {
            var pem = new Pem(read("ca.crt"), read("tls.crt"), read("tls.key"));
            if (!pem.equals(seen)) {
                seen = pem;
                context = load(pem);
                LOG.info("loaded the certificates");
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException error) {
            if (context == null) {
                throw new IllegalStateException("cannot load the certificates in " + folder, error);
            }
            LOG.warn("keeping the former certificates: {}", error.toString());
        }
        return context;
    }

    private String read(String name) throws IOException {
        return Files.readString(folder.resolve(name));
    }

    private static SSLContext load(Pem pem) throws IOException, GeneralSecurityException {
        var chain = parse(pem.chain());
        var encoded = Base64.getMimeDecoder().decode(pem.key().replaceAll("-----[A-Z ]+-----", ""));
        var key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded));
        requirePair(key, chain[0]);
        var own = emptyStore();
        own.setKeyEntry("own", key, new char[0], chain);
        var keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(own, new char[0]);

        var authorities = emptyStore();
        for (var authority : parse(pem.authorities())) {
            authorities.setCertificateEntry("authority-" + authorities.size(), authority);
        }
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);

        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static void requirePair(PrivateKey key, Certificate certificate) throws GeneralSecurityException {
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(key);
        var signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("the key does not belong to the certificate");
        }
    }

    private static Certificate[] parse(String pem) throws GeneralSecurityException {
        var input = new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8));
        var certificates = CertificateFactory.getInstance("X.509").generateCertificates(input);
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("a file holds no certificate");
        }
        return certificates.toArray(Certificate[]::new);
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
