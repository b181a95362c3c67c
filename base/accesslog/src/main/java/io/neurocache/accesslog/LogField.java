package io.neurocache.accesslog;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields that are read from an access log, each with the names that different servers use for
 * it. A name can be a JSON key, a W3C field, an nginx variable without the {@code $}, or an Apache
 * or varnishncsa format directive. The capitalized names are those of Traefik and Cloudflare. If a
 * line has values under several names, the first name in the list is used.
 */
enum LogField {
    DATE("date"),
    TIME(
            "ts",
            "timestamp",
            "@timestamp",
            "time_iso8601",
            "time_local",
            "msec",
            "%t",
            "StartUTC",
            "StartLocal",
            "EdgeStartTimestamp",
            "EdgeEndTimestamp",
            "time"),
    CLIENT(
            "client_ip",
            "request.client_ip",
            "request.remote_ip",
            "remote_addr",
            "remote_ip",
            "ClientHost",
            "ClientIP",
            "c-ip",
            "%a",
            "%h"),
    USER(
            "user_id",
            "request.headers.Authorization",
            "remote_user",
            "ClientUsername",
            "request_Authorization",
            "RequestHeaders.authorization",
            "cs-username",
            "%u"),
    /** The request line, which consists of the method, URL and protocol. */
    REQUEST("request", "%r"),
    METHOD(
            "method",
            "request.method",
            "request_method",
            "RequestMethod",
            "ClientRequestMethod",
            "cs-method",
            "%m"),
    URL(
            "request.uri",
            "request_uri",
            // Where a log has both, "uri" is nginx's rewritten path without the query.
            "url",
            "uri",
            "RequestPath",
            "ClientRequestURI",
            "cs-uri-stem",
            "cs-uri",
            "%U",
            "path"),
    QUERY("cs-uri-query", "args", "query_string", "request_query", "query", "%q"),
    HOST(
            "request.host",
            // Templates for Elasticsearch use "host" for the server's address.
            "http_host",
            "host",
            "RequestAddr",
            "RequestHost",
            "ClientRequestHost",
            "x-host-header",
            "cs-host",
            "cs(Host)",
            "vhost",
            "server_name",
            "%{host}i",
            "%v",
            "%V"),
    PORT("%p"),
    REFERRER(
            "referer",
            "referrer",
            "request.headers.Referer",
            "http_referer",
            "http_referrer",
            "request_Referer",
            "ClientRequestReferer",
            "cs(Referer)",
            "%{referer}i"),
    USER_AGENT(
            "user_agent",
            "request.headers.User-Agent",
            "http_user_agent",
            "request_User-Agent",
            "ClientRequestUserAgent",
            "cs(User-Agent)",
            "%{user-agent}i"),
    STATUS("status", "status_code", "DownstreamStatus", "EdgeResponseStatus", "sc-status", "%s"),
    BYTES(
            "size",
            "bytes",
            "body_bytes_sent",
            "bytes_sent",
            "DownstreamContentSize",
            "EdgeResponseBodyBytes",
            "EdgeResponseBytes",
            "sc-bytes",
            "%b",
            "%B",
            "%O"),
    SECONDS(
            "upstream_response_time",
            "%{varnish:time_firstbyte}x",
            "duration",
            "request_time",
            "%T",
            "%{s}T"),
    /** Whole milliseconds in the logs of IIS, but seconds with a decimal point in CloudFront's. */
    TIME_TAKEN("time-taken"),
    MILLIS("%{ms}T"),
    MICROS("%D", "%{us}T"),
    /** A duration that is 0 if no origin was asked. */
    ORIGIN_MILLIS("OriginResponseDurationMs"),
    /** A duration that is 0 if no origin was asked. */
    ORIGIN_NANOS("OriginDuration", "Duration", "OriginResponseTime"),
    /** Whether the response came from a cache. */
    OUTCOME(
            "cache",
            "upstream_cache_status",
            "CacheCacheStatus",
            "x-edge-result-type",
            "%{varnish:handling}x",
            "%{varnish:hitmiss}x"),
    CACHE_CONTROL(
            "resp_headers.Cache-Control",
            "sent_http_cache_control",
            "upstream_http_cache_control",
            "downstream_Cache-Control",
            "ResponseHeaders.cache-control",
            "%{cache-control}o"),
    SET_COOKIE(
            "resp_headers.Set-Cookie",
            "sent_http_set_cookie",
            "upstream_http_set_cookie",
            "downstream_Set-Cookie",
            "ResponseHeaders.set-cookie",
            "%{set-cookie}o"),
    /** The part of Caddy that wrote the line. */
    LOGGER("logger"),
    /** Whether a visitor or one of Cloudflare's services made the request. */
    SOURCE("ClientRequestSource");

    /** A field under one of its names, of which the one with the lowest rank is used. */
    record Name(LogField field, int rank) {}

    private static final Map<String, Name> BY_NAME = new HashMap<>();

    static {
        for (LogField field : values()) {
            field.names.forEach(
                    name -> BY_NAME.put(name, new Name(field, field.names.indexOf(name))));
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> names;

    LogField(String... names) {
        this.names = List.of(names);
    }

    /** Returns the field that has the given name, or null if that field is not needed. */
    static @Nullable Name named(String name) {
        return BY_NAME.get(name);
    }

    boolean isAmong(List<String> logged) {
        return !Collections.disjoint(names, logged);
    }
}
