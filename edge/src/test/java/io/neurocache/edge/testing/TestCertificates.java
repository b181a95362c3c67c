package io.neurocache.edge.testing;

import io.neurocache.base.Sha256;
import io.neurocache.base.x509.ClusterAuthority;
import io.neurocache.edge.model.tls.DevelopmentCertificates;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;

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
}
