package io.neurocache.edge.testing;

import io.neurocache.base.Sha256;
import io.neurocache.base.x509.ClusterAuthority;
import io.neurocache.edge.model.tls.DevelopmentCertificates;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Creates development certificates, with a separate CA for each directory. */
public final class TestCertificates {
    private TestCertificates() {}

    /** Returns the certificates in a directory. */
    public static DevelopmentCertificates in(Path directory) {
        return new DevelopmentCertificates(
                directory, authority(directory.toString()), Clock.systemUTC());
    }

    /** Returns the authority of a cluster with these secrets. */
    public static ClusterAuthority authority(String... secrets) {
        return new ClusterAuthority(
                Arrays.stream(secrets)
                        .map(each -> Arrays.copyOf(Sha256.of(each), ClusterAuthority.SEED_BYTES))
                        .toList());
    }

    /** Returns a client context that accepts any certificate. */
    public static SSLContext trustAll() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new TrustAllManager()}, new SecureRandom());
        return context;
    }

    /** Accepts the development certificate under any name. */
    private static final class TrustAllManager extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(
                X509Certificate[] chain, String type, java.net.Socket socket) {}

        @Override
        public void checkServerTrusted(
                X509Certificate[] chain, String type, java.net.Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
