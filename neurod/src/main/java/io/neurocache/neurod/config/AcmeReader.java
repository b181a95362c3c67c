package io.neurocache.neurod.config;

import io.neurocache.base.Check;
import io.neurocache.base.HostNames;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Flaw;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.tls.CertificateSource;
import io.neurocache.neurod.config.NamedFile.Purpose;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code acme} key of origins.yaml, whose value is either an email address or a mapping
 * of settings.
 */
final class AcmeReader {
    /// The top-level `acme` is the email address with which the cluster [obtains
    /// certificates](access.md#automatic-certificates) for the sites that have no `cert`. It can
    /// also be a mapping with the following keys, and with `dns-hook` or `rfc2136` for wildcard
    /// names.
    ///
    /// | key | meaning |
    /// |---|---|
    /// | `email` | Your address. By providing it, you accept the certificate authority's terms of service. |
    /// | `directory` | The URL of an ACME directory other than Let's Encrypt's. |
    /// | `ca` | A PEM file with the CAs to trust instead of the JDK's. |
    /// | `eab` | An external account binding, as `{ key-id: …, hmac: … }`. |
    private static final String KEY = "acme";

    /// `dns-hook` is a program that manages the TXT records for the DNS-01 challenge. The leader
    /// runs it for up to two minutes, with `present` or `cleanup`, the record's name and its value
    /// as arguments.
    private static final String DNS_HOOK = "dns-hook";

    /// `rfc2136` is a DNS server that accepts signed updates over TCP, as `{ server:
    /// ns1.example.com, key-name: acme, secret: … }`. The optional `algorithm` defaults to
    /// `hmac-sha256`. If a CNAME delegates the challenge, set `alias` to its target.
    private static final String RFC2136 = "rfc2136";

    /// `dns-delay` is how long the leader waits for a record to reach all name servers.
    private static final String DNS_DELAY = "dns-delay";

    private static final List<String> KEYS =
            List.of("email", "directory", "ca", "eab", DNS_HOOK, RFC2136, DNS_DELAY);
    private static final Duration DEFAULT_DNS_DELAY = Duration.ofSeconds(30);

    /**
     * The only directory from which a configuration applied through the API may run a DNS hook.
     * Installing a program there requires access to the host.
     */
    private static final Path HOOKS = Path.of("/etc/neurocache/hooks");

    private AcmeReader() {}

    /** Returns the ACME settings, or null if the {@code acme} key is missing or invalid. */
    static @Nullable Acme read(YamlMapping root, SitesReader sites, List<Listener> listeners) {
        if (!root.has(KEY)) {
            return null;
        }
        int before = root.errors.count();
        YamlMapping mapping = root.isMapping(KEY) ? root.mapping(KEY, KEYS) : null;
        // In the short form, the value is just the email address, and all other settings keep their
        // defaults.
        YamlMapping acme = mapping == null ? root : mapping;
        String emailKey = mapping == null ? KEY : "email";
        acme.require(emailKey);
        String email = acme.string(emailKey, AcmeReader::email);
        URI directory = acme.string("directory", AcmeReader::directory, Acme.LETS_ENCRYPT);
        acme.errors.files.startSite("the acme setting");
        Path authorities = acme.file("ca", Purpose.ACME, file -> file);
        Acme.Binding binding = binding(acme);
        Duration delay = acme.string(DNS_DELAY, Units.durations("0s", "30m"), DEFAULT_DNS_DELAY);
        Acme.Dns dns = dns(acme);
        if (listeners.isEmpty()) {
            root.addAtKey(
                    KEY,
                    "the \"acme\" setting requires a site and a listener so that the certificate"
                            + " authority can validate the site's hosts");
        }
        if (email == null || root.errors.count() != before) {
            return null;
        }
        HostMap<CertificateSource.Files> certificates = new HostMap<>(sites.certificates);
        Map<String, Site> hosts = new HashMap<>(new HostMap<>(sites.sites).byHost());
        // A site that stays on plain HTTP beside others, such as a local one, needs no certificate.
        if (listeners.stream().anyMatch(Listener::isHttps)) {
            hosts.values().removeIf(site -> site.listeners().stream().noneMatch(Listener::isHttps));
        }
        hosts.keySet()
                .removeIf(host ->
                        certificates.findNamed(host) != null
                                || !Acme.canIssue(directory, host)
                                || (dns == null && host.startsWith("*")));
        if (!hosts.isEmpty()) {
            // A flaw rejects a change, but does not keep a node with this address from starting.
            var _ = acme.name(emailKey, text -> text, text -> placeholder(directory, text));
        }
        return new Acme(email, directory, authorities, hosts, listeners, dns, delay, binding);
    }

    private static Optional<Flaw> placeholder(URI directory, String email) {
        return Acme.refusal(directory, email).map(why -> new Flaw(Flaw.Type.PLACEHOLDER, why));
    }

    private static Acme.@Nullable Binding binding(YamlMapping acme) {
        YamlMapping mapping = acme.mapping("eab", List.of("key-id", "hmac"));
        if (mapping == null) {
            return null;
        }
        mapping.require("key-id", "hmac");
        String keyId = mapping.string("key-id", text -> text);
        String hmac =
                mapping.string("hmac", text -> Base64.getUrlEncoder().encodeToString(secret(text)));
        return keyId == null || hmac == null ? null : new Acme.Binding(keyId, hmac);
    }

    private static Acme.@Nullable Dns dns(YamlMapping acme) {
        acme.exclude(RFC2136, DNS_HOOK);
        if (acme.has(DNS_DELAY) && !acme.has(DNS_HOOK) && !acme.has(RFC2136)) {
            acme.addAtKey(DNS_DELAY, "dns-delay requires dns-hook or rfc2136");
        }
        YamlMapping mapping =
                acme.mapping(
                        RFC2136, List.of("server", "key-name", "algorithm", "secret", "alias"));
        if (mapping == null) {
            return acme.string(DNS_HOOK, text -> hook(acme, text));
        }
        mapping.require("server", "key-name", "secret");
        HostPort server =
                mapping.string(
                        "server",
                        text -> HostPort.parse(text.matches(".*:\\d+") ? text : text + ":53"));
        String keyName = mapping.string("key-name", AcmeReader::domain);
        String algorithm = mapping.string("algorithm", AcmeReader::algorithm, "hmac-sha256");
        String secret =
                mapping.string("secret", text -> Base64.getEncoder().encodeToString(secret(text)));
        String alias = mapping.string("alias", AcmeReader::domain, "");
        return server == null || keyName == null || secret == null
                ? null
                : new Acme.Rfc2136(server, keyName, algorithm, secret, alias);
    }

    private static Acme.Hook hook(YamlMapping acme, String text) {
        Path command = acme.isShared() ? Values.path(text).normalize() : acme.path(text);
        Check.argument(
                !acme.isShared() || HOOKS.equals(command.getParent()),
                "the cluster's shared configuration can only use a program in " + HOOKS);
        acme.errors.files.read(
                new NamedFile(Purpose.ACME, command),
                DNS_HOOK,
                acme.position(DNS_HOOK),
                AcmeReader::executable);
        return new Acme.Hook(command);
    }

    private static Path executable(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isExecutable(file)) {
            throw new IOException(file + " must be an executable file, without arguments");
        }
        return file;
    }

    /** Decodes a key in either standard or URL-safe Base64. */
    private static byte[] secret(String text) {
        Check.argument(text.matches("[\\w+/-]{2,}={0,2}"), "must be a Base64-encoded key");
        return Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
    }

    private static String domain(String text) {
        String name = HostNames.toAscii(text);
        Check.argument(
                name.length() < 254 && name.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?"),
                "must be a domain name");
        return name;
    }

    private static String algorithm(String text) {
        Check.argument(
                text.matches("hmac-sha(1|224|256|384|512)"),
                "must be hmac-sha1, hmac-sha224, hmac-sha256, hmac-sha384 or hmac-sha512");
        return text;
    }

    private static String email(String text) {
        int domain = text.lastIndexOf('@') + 1;
        String email = text.substring(0, domain) + HostNames.toAscii(text.substring(domain));
        Check.argument(
                email.matches("[!-~&&[^@,?:]]+@[A-Za-z0-9.-]+"),
                "must be your email address; by providing it, you accept the certificate"
                        + " authority's terms");
        return email;
    }

    private static URI directory(String text) {
        URI uri = URI.create(text);
        boolean isWeb = "https".equals(uri.getScheme()) || "http".equals(uri.getScheme());
        Check.argument(isWeb && uri.getHost() != null, "must be the URL of an ACME directory");
        return uri;
    }
}
