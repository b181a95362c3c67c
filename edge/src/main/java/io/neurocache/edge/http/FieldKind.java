package io.neurocache.edge.http;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The categories of header names that the node treats specially. A name can belong to several
 * categories. Each {@link Field} is classified once and stores the result as a bit mask. Most name
 * lists are matched loosely, as described in {@link FieldNames}. This class is thread-safe.
 */
public enum FieldKind {
    /**
     * Hop-by-hop headers, which are never forwarded even if the Connection header does not list
     * them (RFC 9110 §7.6.1).
     */
    HOP_BY_HOP(
            """
            Connection HTTP2-Settings Keep-Alive Proxy-Authenticate Proxy-Authentication-Info
            Proxy-Authorization Proxy-Connection TE Trailer Transfer-Encoding Upgrade
            """),

    /**
     * Headers in which a reverse proxy reports the client's address. Like X-Forwarded-For, they are
     * accepted only from a trusted proxy, and are written anew for each request to an origin.
     */
    ADDRESS(
            """
            X-Real-IP True-Client-IP CF-Connecting-IP CF-Connecting-IPv6 CF-Pseudo-IPv4
            Fastly-Client-IP CloudFront-Viewer-Address Fly-Client-IP DO-Connecting-IP
            X-Azure-ClientIP X-Azure-SocketIP X-Envoy-External-Address X-Sucuri-ClientIP
            Incap-Client-IP Client-IP Proxy-Client-IP WL-Proxy-Client-IP X-Client-IP
            X-Cluster-Client-IP
            """),
    /**
     * Headers that a reverse proxy uses to tell an application about the original request and its
     * client. Applications trust these headers without listing them in Vary, so ordinary clients
     * must not be able to set them.
     */
    CLAIM(
            ADDRESS,
            """
            Forwarded Front-End-Https Proxy Remote-User Surrogate-Capability X-Host
            X-Originating-IP X-ProxyUser-IP X-Remote-Addr X-Remote-IP
            X-Remote-User X-Scheme X-Sendfile-Type X-Url-Scheme
            CF-* CloudFront-* Fastly-* SSL-Client-* X-Client-Cert* X-Forwarded* X-HTTP-Host-*
            X-Original-* X-Override-* X-Rewrite-* X-SSL-*
            """),

    /** The {@link #CLAIM} headers that identify the signed-in user. */
    ABOUT_USER(
            """
            Remote-User X-Remote-User X-Forwarded-User* X-Forwarded-Email X-Forwarded-Group*
            X-Forwarded-Preferred-Username X-Forwarded-Access-Token X-Forwarded-Client-Cert*
            X-Forwarded-TLS-Client-Cert* CF-Access-* CF-Client-Cert-* SSL-Client-* X-Client-Cert*
            X-SSL-Client-*
            """),

    /**
     * The {@link #CLAIM} headers that describe the client, such as its country. These headers
     * cannot override the URL.
     */
    ABOUT_CLIENT("CF-* CloudFront-* Fastly-*"),

    /** Headers that select a cached copy even if Vary omits them; see {@link KeyedFields}. */
    KEYED(
            exactly(
                    "Origin Content-Type Content-Language Apollo-Require-Preflight"
                            + " X-Apollo-Operation-Name GraphQL-Preflight GraphQL-Require-Preflight"
                            + " X-GraphQL-Yoga-CSRF")),

    /**
     * Headers that are omitted when the node fetches a response for the cache, because that fetch
     * must be a plain GET of the whole object. Each of these headers overrides the method,
     * describes a request body or a GraphQL query, or is evaluated by the node itself. A header is
     * sent nevertheless if its value is {@linkplain KeyedFields#isKeyed keyed}.
     */
    NOT_SHARED(
            """
            X-HTTP-Method X-HTTP-Method-Override X-Method-Override
            Content-* Digest Repr-Digest Expect
            If-Match If-None-Match If-Modified-Since If-Unmodified-Since If-Range Range
            Request-Range Host
            Apollo-Require-Preflight X-Apollo-Operation-Name GraphQL-Preflight
            GraphQL-Require-Preflight X-GraphQL-Yoga-CSRF
            """
                    + PeerRequestInfo.NAME),

    /**
     * Headers that make an application respond with a page fragment or with data for a particular
     * API key. Applications often mark such responses as cacheable without listing the header in
     * Vary.
     */
    SELECTOR(
            """
            HX-* Next-Router-* RSC Turbo-Frame X-Inertia* X-Nextjs-Data X-PJAX
            X-Requested-With API-Key APIKey X-Access-Token X-API-Key X-Auth-Token
            """),

    /**
     * Headers that identify a request or a program rather than a person. Each SDK has its own
     * prefix for them, so they are recognized by their ending.
     */
    DIAGNOSTIC(Credentials::namesDiagnostic),

    /**
     * Headers that browsers, crawlers, players, package managers, SDKs and proxies send
     * automatically. They are never treated as credentials.
     */
    HARMLESS(
            DIAGNOSTIC,
            """
            Accept Accept-Charset Accept-Encoding Accept-Language Cache-Control Pragma
            User-Agent Referer Origin Priority From A-IM Max-Forwards Early-Data Alt-Used

            Sec-Fetch-* Sec-CH-* Sec-GPC Sec-Purpose Sec-Speculation-Tags DNT Purpose
            X-Purpose X-Moz Upgrade-Insecure-Requests Save-Data Device-Memory Downlink DPR
            ECT RTT Viewport-Width Width Service-Worker Available-Dictionary Dictionary-ID
            X-Playback-Session-Id Icy-MetaData Next-Url X-Deployment-Id

            Npm-Auth-Type Npm-Command Npm-In-CI Npm-Scope Npm-Session Pacote-* Cache-Store
            Expires Git-Protocol Docker-Distribution-Api-Version

            Via CDN-Loop X-Varnish X-Timer X-Request-Start
            Tracestate Baggage Sentry-Trace B3 X-B3-*
            X-Amz-Cf-Id X-Cloud-Trace-Context X-Azure-Ref
            X-Azure-RequestChain Akamai-Origin-Hop X-Envoy-Attempt-Count
            X-Envoy-Expected-Rq-Timeout-Ms
            CMCD-Object CMCD-Request CMCD-Session CMCD-Status
            Apollographql-Client-* X-Apollo-Operation-* X-Apollo-Cache-*
            X-Datadog-* Newrelic X-NewRelic-ID X-Dynatrace X-Dtc X-Dtpc X-Dtreferer
            X-Instana-T X-Instana-S X-Instana-L SW8 Grpc-Trace-Bin Request-Context
            Amz-Sdk-* X-Amz-Content-Sha256 X-Goog-Api-Client X-Goog-Gcs-Idempotency-Token
            X-Stainless-* X-NuGet-Session-Id X-Pub-Session-Id
            """),

    /** Headers whose name suggests that they carry a secret or identify the visitor. */
    SECRET(Credentials::namesSecret),

    /**
     * Connection-specific headers, which only the HTTP/1.1 codec may write. HTTP/2 and HTTP/3
     * forbid them.
     */
    CONNECTION(exactly("Connection Keep-Alive Proxy-Connection Transfer-Encoding Upgrade")),

    /**
     * Request headers that only the codec may write, in addition to the {@link #CONNECTION}
     * headers.
     */
    FRAMING(exactly("Content-Length Host TE")),

    /**
     * Headers whose name consists only of letters, digits and hyphens, which is true of almost all
     * headers.
     */
    PLAIN(FieldNames::isPlain),

    LOWER_CASE(name -> name.equals(Tokens.lower(name))),

    TOKEN(Tokens::isToken);

    private static final FieldKind[] ALL = values();
    private static final int MAX_NAMES = 512;
    private static final int MAX_NAME_CHARS = 48;

    /**
     * A cache of the bit masks for recently seen names. It is case-sensitive and is cleared when it
     * fills up.
     */
    private static final Map<String, Integer> RECOGNIZED = new ConcurrentHashMap<>();

    @SuppressWarnings("EnumOrdinal") // The bit masks are never persisted.
    final int bit = 1 << ordinal();

    @SuppressWarnings("ImmutableEnumChecker") // All of the predicates are stateless.
    private final Predicate<String> test;

    FieldKind(Predicate<String> test) {
        this.test = test;
    }

    FieldKind(FieldKind included, String moreNames) {
        this(included.test.or(FieldNames.of(moreNames)::contains));
    }

    FieldKind(String names) {
        this(FieldNames.of(names)::contains);
    }

    private static Predicate<String> exactly(String names) {
        List<String> list = List.of(names.split(" "));
        return name -> Tokens.isAmong(name, list);
    }

    /** Returns whether the given header name belongs to this category. */
    public boolean includes(String name) {
        return (of(name) & bit) != 0;
    }

    /** Returns a bit mask of all the categories that a header name belongs to. */
    static int of(String name) {
        Integer known = RECOGNIZED.get(name);
        return known == null ? recognize(name) : known;
    }

    private static int recognize(String name) {
        int bits = 0;
        for (FieldKind kind : ALL) {
            bits |= kind.test.test(name) ? kind.bit : 0;
        }
        if (RECOGNIZED.size() >= MAX_NAMES) {
            RECOGNIZED.clear();
        }
        if (name.length() <= MAX_NAME_CHARS) {
            RECOGNIZED.put(name, bits);
        }
        return bits;
    }
}
