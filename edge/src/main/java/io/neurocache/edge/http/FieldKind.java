package io.neurocache.edge.http;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * What the name of a field says about it. A name is recognized once; a {@link Field} has the result
 * as bits. Lists are compared as {@link FieldNames}. Safe from any thread.
 */
public enum FieldKind {
    /** Never forwarded, whether or not Connection lists them (RFC 9110 §7.6.1). */
    HOP_BY_HOP(
            """
            Connection HTTP2-Settings Keep-Alive Proxy-Authenticate Proxy-Authentication-Info
            Proxy-Authorization Proxy-Connection TE Trailer Transfer-Encoding Upgrade
            """),

    /**
     * Fields in which a proxy reports to an application what was requested, how and by whom.
     * Applications trust them without listing them in Vary. Here the edge is that proxy.
     */
    CLAIM(
            """
            Client-IP Forwarded Front-End-Https Proxy Proxy-Client-IP Remote-User
            Surrogate-Capability True-Client-IP WL-Proxy-Client-IP X-Client-IP
            X-Cluster-Client-IP X-Host X-Originating-IP X-ProxyUser-IP X-Real-IP
            X-Remote-Addr X-Remote-IP X-Remote-User X-Scheme X-Url-Scheme
            CF-* CloudFront-* Fastly-* SSL-Client-* X-Client-Cert* X-Forwarded* X-HTTP-Host-*
            X-Original-* X-Override-* X-Rewrite-* X-SSL-*
            """),

    /** The claims in which a proxy says who has signed in. */
    ABOUT_USER(
            """
            Remote-User X-Remote-User X-Forwarded-User* X-Forwarded-Email X-Forwarded-Group*
            X-Forwarded-Preferred-Username X-Forwarded-Access-Token X-Forwarded-Client-Cert*
            X-Forwarded-TLS-Client-Cert* CF-Access-* CF-Client-Cert-* SSL-Client-* X-Client-Cert*
            X-SSL-Client-*
            """),

    /** The claims in which it describes the client. None of them can replace the URL. */
    ABOUT_CLIENT("X-Real-IP True-Client-IP CF-* CloudFront-* Fastly-*"),

    /**
     * Fields that make a request more than a GET of the whole object: they turn it into another
     * method, describe a body, or are evaluated by the edge itself.
     */
    NOT_SHARED(
            """
            X-HTTP-Method X-HTTP-Method-Override X-Method-Override
            Content-* Digest Repr-Digest Expect
            If-Match If-None-Match If-Modified-Since If-Unmodified-Since If-Range Range
            Request-Range Host
            """
                    + PeerRequestInfo.NAME),

    /**
     * Fields for which applications respond with part of a page, or with data of one API key, often
     * with a lifetime and without listing them in Vary.
     */
    SELECTOR(
            """
            HX-* Next-Router-* RSC Turbo-Frame X-Inertia X-Nextjs-Data X-PJAX
            X-Requested-With API-Key APIKey X-Access-Token X-API-Key X-Auth-Token
            """),

    /** What browsers, crawlers, package managers and proxies send on their own. */
    HARMLESS(
            """
            Accept Accept-Charset Accept-Encoding Accept-Language Cache-Control Pragma
            User-Agent Referer Origin Priority From A-IM Max-Forwards Early-Data Alt-Used

            Sec-Fetch-* Sec-CH-* Sec-GPC Sec-Purpose Sec-Speculation-Tags DNT Purpose
            X-Purpose X-Moz Upgrade-Insecure-Requests Save-Data Device-Memory Downlink DPR
            ECT RTT Viewport-Width Width Service-Worker Available-Dictionary Dictionary-ID
            X-Playback-Session-Id Icy-MetaData Next-Url X-Deployment-Id

            Npm-Auth-Type Npm-Command Npm-In-CI Npm-Scope Npm-Session Pacote-* Cache-Store
            Expires Git-Protocol Docker-Distribution-Api-Version

            Via CDN-Loop X-Varnish X-Timer X-Request-ID X-Request-Start X-Correlation-ID
            Traceparent Tracestate Baggage Sentry-Trace B3 X-B3-* X-Amzn-Trace-Id
            X-Amz-Cf-Id X-Cloud-Trace-Context X-Azure-Ref X-Azure-ClientIP X-Azure-SocketIP
            X-Azure-RequestChain Akamai-Origin-Hop X-Envoy-Attempt-Count
            X-Envoy-Expected-Rq-Timeout-Ms X-Envoy-External-Address
            """),

    /** Headers whose name suggests that they carry a secret or say who the visitor is. */
    SECRET(Credentials::namesSecret),

    /** Only the codec of HTTP/1.1 writes them; the later versions forbid them. */
    CONNECTION(exactly("Connection Keep-Alive Proxy-Connection Transfer-Encoding Upgrade")),

    /** The others that only the codec of a request writes. */
    FRAMING(exactly("Content-Length Host TE")),

    /** Letters, digits and hyphens, as almost all names are. */
    PLAIN(FieldNames::isPlain),

    LOWER_CASE(name -> name.equals(Tokens.lower(name))),

    TOKEN(Tokens::isToken);

    private static final FieldKind[] ALL = values();
    private static final int MAX_NAMES = 512;
    private static final int MAX_NAME_CHARS = 48;

    /** The kinds of recent names, as they were spelled. Emptied when it is full. */
    private static final Map<String, Integer> RECOGNIZED = new ConcurrentHashMap<>();

    @SuppressWarnings("EnumOrdinal") // It is never stored.
    final int bit = 1 << ordinal();

    @SuppressWarnings("ImmutableEnumChecker") // All are pure functions.
    private final Predicate<String> test;

    FieldKind(Predicate<String> test) {
        this.test = test;
    }

    FieldKind(String names) {
        this(FieldNames.of(names)::contains);
    }

    private static Predicate<String> exactly(String names) {
        List<String> list = List.of(names.split(" "));
        return name -> Tokens.isAmong(name, list);
    }

    public boolean includes(String name) {
        return (of(name) & bit) != 0;
    }

    /** Returns the bits of all kinds of a name. */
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
