package io.neurocache.base.x509;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names in a server certificate.
 *
 * <p>Immutable; safe from any thread.
 *
 * @param dnsNames in lower case; at least one, unless there is an address
 * @param addresses literal addresses
 */
public record SubjectNames(List<String> dnsNames, List<InetAddress> addresses) {
    private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** The maximum length of a common name (RFC 5280, ub-common-name). */
    private static final int MAX_NAME_CHARS = 64;

    private static final Pattern DNS_NAME =
            Pattern.compile("[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");

    public SubjectNames {
        dnsNames = List.copyOf(dnsNames);
        addresses = List.copyOf(addresses);
    }

    /**
     * Returns the local names of this machine: localhost, its host name and the loopback addresses.
     */
    public static SubjectNames ofThisMachine() {
        return ofHost(hostName());
    }

    /**
     * Returns the same for a given host name, which is omitted if it is not allowed in a
     * certificate.
     */
    public static SubjectNames ofHost(String hostName) {
        List<String> dnsNames = new ArrayList<>(List.of("localhost"));
        String lower = hostName.strip().toLowerCase(Locale.ROOT);
        boolean usable = lower.length() <= MAX_NAME_CHARS && DNS_NAME.matcher(lower).matches();
        if (usable && !dnsNames.contains(lower)) {
            dnsNames.add(lower);
        }
        return new SubjectNames(
                dnsNames,
                List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1")));
    }

    /** Returns the first name, or another one if it is too long for the subject. */
    public String commonName() {
        String first =
                dnsNames.isEmpty() ? addresses.getFirst().getHostAddress() : dnsNames.getFirst();
        return first.length() <= MAX_NAME_CHARS ? first : "NeuroCache";
    }

    /** Returns whether the certificate has exactly these names. */
    public boolean areThoseOf(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> present = certificate.getSubjectAlternativeNames();
        Set<String> wanted = new HashSet<>(dnsNames);
        addresses.forEach(address -> wanted.add(address.getHostAddress()));
        return present != null
                && wanted.equals(
                        present.stream()
                                .map(name -> String.valueOf(name.get(1)))
                                .collect(Collectors.toSet()));
    }

    /**
     * Reads the name from the kernel, because the JDK would use the resolver, which may block for
     * seconds.
     */
    private static String hostName() {
        try {
            return Files.isReadable(KERNEL_HOST_NAME)
                    ? Files.readString(KERNEL_HOST_NAME, US_ASCII)
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException _) {
            // Without a host name the certificate is still valid for localhost.
            return "";
        }
    }
}
