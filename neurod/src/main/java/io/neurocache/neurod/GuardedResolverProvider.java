package io.neurocache.neurod;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URL;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.Enumeration;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Keeps the JDK's certificate parser from making DNS lookups.
 *
 * <p>If a certificate contains a URI with an unusual host, such as {@code example.com.}, the parser
 * resolves the host to find out whether it is an IP address. This happens before the certificate is
 * verified, so anyone with a slow DNS server could block an event loop. Refusing the lookup is more
 * reliable than searching certificates for such URIs, which can be encoded in many ways.
 *
 * <p>The JVM must not cache failed lookups. Otherwise, a certificate that names an origin would
 * make that origin unreachable.
 */
public final class GuardedResolverProvider extends InetAddressResolverProvider {
    private static final String PARSER_PACKAGE = "sun.security.x509.";

    /** A reserved name (RFC 6761) that only this provider resolves. */
    private static final String PROBE = "resolver.neurocache.invalid";

    /**
     * Makes the JDK use this provider for all lookups. The JDK chooses its provider during the
     * first lookup, so call this method before any host is resolved.
     *
     * @return false if the JDK has already chosen another provider that uses DNS
     */
    static boolean install() {
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(new OnlyThisProvider());
        try {
            return InetAddress.getAllByName(PROBE)[0].isLoopbackAddress();
        } catch (UnknownHostException _) {
            // If this property is set, the JDK resolves names from a file instead of using DNS.
            return System.getProperty("jdk.net.hosts.file") != null;
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        return new Resolver(configuration.builtinResolver());
    }

    @Override
    public String name() {
        return "NeuroCache";
    }

    /**
     * Presents this class as the only service provider. A file in {@code META-INF/services} would
     * not be enough, because dnsjava also has one, and the JDK uses whichever comes first on the
     * class path.
     */
    private static final class OnlyThisProvider extends ClassLoader {
        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return super.getResources("resolver-provider.txt");
        }
    }

    /** Passes every lookup to the system's resolver, unless it comes from the parser. */
    private record Resolver(InetAddressResolver system) implements InetAddressResolver {
        @Override
        public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
                throws UnknownHostException {
            if (StackWalker.getInstance().walk(frames -> frames.anyMatch(Resolver::isParser))) {
                // The logger is not a constant, because this class is loaded before logging is set
                // up.
                LoggerFactory.getLogger(GuardedResolverProvider.class)
                        .debug("refused a DNS lookup for a host in a certificate: {}", host);
                throw new UnknownHostException("hosts in certificates are not resolved");
            }
            return host.equals(PROBE)
                    ? Stream.of(InetAddress.getLoopbackAddress())
                    : system.lookupByName(host, policy);
        }

        private static boolean isParser(StackWalker.StackFrame frame) {
            return frame.getClassName().startsWith(PARSER_PACKAGE);
        }

        @Override
        public String lookupByAddress(byte[] address) throws UnknownHostException {
            return system.lookupByAddress(address);
        }
    }
}
