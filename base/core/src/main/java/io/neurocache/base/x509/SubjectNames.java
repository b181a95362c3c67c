package io.neurocache.base.x509;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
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
import java.util.stream.Stream;

/**
 * The host names and IP addresses that a server certificate is valid for. At least one name or
 * address is required.
 *
 * <p>Instances are immutable and thread-safe.
 *
 * @param dnsNames the host names, in lowercase
 * @param addresses the IP addresses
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
     * Returns localhost, the loopback addresses and the given host name. The host name is omitted
     * if it is not valid in a certificate.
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

    /**
     * Returns a copy that also contains the host name or IP address, if it is valid in a
     * certificate.
     */
    public SubjectNames with(String host) {
        try {
            // Drop the scope of an IPv6 address, because a certificate cannot express it.
            var address = InetAddress.getByAddress(InetAddress.ofLiteral(host).getAddress());
            return new SubjectNames(dnsNames, union(addresses, address));
        } catch (IllegalArgumentException | UnknownHostException notAnAddress) {
            String name = host.toLowerCase(Locale.ROOT);
            return DNS_NAME.matcher(name).matches()
                    ? new SubjectNames(union(dnsNames, name), addresses)
                    : this;
        }
    }

    private static <T> List<T> union(List<T> list, T item) {
        return Stream.concat(list.stream(), Stream.of(item)).distinct().toList();
    }

    /**
     * Returns the common name for the certificate's subject. This is the first host name or
     * address, or "NeuroCache" if that name is too long.
     */
    public String commonName() {
        String first =
                dnsNames.isEmpty() ? addresses.getFirst().getHostAddress() : dnsNames.getFirst();
        return first.length() <= MAX_NAME_CHARS ? first : "NeuroCache";
    }

    /** Returns whether the certificate lists exactly these host names and addresses. */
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
     * Returns this machine's host name. The name is read from the kernel if possible, because the
     * JDK performs a DNS lookup that may block for seconds.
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
