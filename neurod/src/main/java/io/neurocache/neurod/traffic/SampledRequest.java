package io.neurocache.neurod.traffic;

import static java.util.stream.Collectors.groupingBy;

import io.netty.util.NetUtil;
import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.reasons.MissReason;
import io.neurocache.edge.http.rules.ImageRules;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * A request that {@link TrafficSampler} has selected for its sample. Its strings are printable
 * ASCII with secrets redacted, but they come from the client and must not be trusted. A string that
 * was truncated ends in "...".
 *
 * @param revision the {@linkplain Route#revision revision} of the rules that handled the request
 * @param url the URL without its query string
 * @param client the client's IPv4 address or IPv6 /64 network. Rate limits identify clients in the
 *     same way.
 * @param isPrivate whether the request missed and was signed in or on a route that bypasses the
 *     cache
 * @param isUnconvertedImage whether the response is an image that the {@code images} setting could
 *     have made smaller, on a route that does not have that setting
 * @param reason the lowercase name of the {@link MissReason} if the request reached an origin, or
 *     an empty string otherwise
 * @param originMicros the time that the request spent waiting for an origin
 * @param weight the number of actual requests that this sampled request represents
 */
public record SampledRequest(
        String site,
        int revision,
        String method,
        String url,
        String query,
        String client,
        String agent,
        PageView pageView,
        boolean isPrivate,
        boolean isUnconvertedImage,
        @JsonDeserialize(converter = ReportedObstacle.class) Obstacle obstacle,
        int status,
        Outcome source,
        String reason,
        long bytes,
        long originMicros,
        double weight) {
    static final int MAX_CHARS = 200;

    private static final String CUT = "...";

    /**
     * Classifies requests by how they were served. Each kind is sampled separately, so that rare
     * errors are not crowded out by millions of hits.
     */
    public enum Kind {
        CACHE,
        ORIGIN,
        ERROR,
        LOCAL;

        static Kind of(Outcome source, int status) {
            return switch (status >= 500 && !source.isShed() ? Outcome.ERROR : source) {
                case HIT, PEER, STALE -> CACHE;
                case REVALIDATED, MISS, PASS -> ORIGIN;
                case ERROR -> ERROR;
                case LOCAL, REFUSED, INTERIM, TO_PEER, OPERATOR -> LOCAL;
            };
        }
    }

    static SampledRequest of(String site, RequestRecord record) {
        RequestHead request = record.request();
        // Redact secrets before splitting or truncating the URL, because a partial secret might not
        // be recognized.
        String target = UrlText.of(request.target());
        int mark = target.indexOf('?');
        String root = root(record);
        Outcome source = sourceOf(record);
        Kind kind = Kind.of(source, record.status());
        MissReason reason = record.missReason();
        Route route = record.route();
        boolean hasWaited = kind == Kind.ORIGIN || (kind == Kind.ERROR && reason != null);
        // A file in a directory is read without a wait, and no setting could make that rarer.
        boolean isFromDisk = kind != Kind.ERROR && route != null && route.isDirectory();
        return new SampledRequest(
                site,
                route == null ? 0 : route.revision(),
                shown(request.method()),
                shown(root + (mark < 0 ? target : target.substring(0, mark))),
                mark < 0 ? "" : shown(target.substring(mark + 1)),
                client(record.visitor().address()),
                shown(Objects.requireNonNullElse(request.fields().first("User-Agent"), "")),
                PageView.of(record),
                kind != Kind.CACHE && route != null && isPrivate(request, route),
                route != null && isUnconvertedImage(record, route),
                isFromDisk ? Obstacle.NONE : record.obstacle(),
                record.status(),
                source,
                kind == Kind.ORIGIN && reason != null ? Tokens.lower(reason.name()).intern() : "",
                record.bodyBytes(),
                hasWaited ? waitMicros(record) : 0,
                1);
    }

    /**
     * Returns where a response came from. A file from a directory counts as a hit in all figures of
     * a site, because its visitor has not waited for an application.
     */
    static Outcome sourceOf(RequestRecord record) {
        Route route = record.route();
        int status = record.status();
        boolean isFile =
                route != null
                        && route.isDirectory()
                        && (status == 200 || status == 206 || status == 304);
        return isFile && Kind.of(record.source(), status) == Kind.ORIGIN
                ? Outcome.HIT
                : record.source();
    }

    private static boolean isPrivate(RequestHead request, Route route) {
        Fields counted =
                route.storePolicy().keyFields().removeFrom(route.filterCookies(request.fields()));
        return !route.isCached() || Credentials.find(counted) != null;
    }

    private static boolean isUnconvertedImage(RequestRecord record, Route route) {
        return record.isJpegOrPng()
                && record.status() == 200
                && record.source() != Outcome.PASS
                && record.bodyBytes() >= ImageRules.MIN_BYTES
                && record.bodyBytes() <= ImageRules.MAX_BYTES
                && route.find(RouteKey.IMAGES) == null
                && ImageRules.mayGetCopy(record.request().fields());
    }

    /** Returns how long a client waited until it received the response headers or disconnected. */
    static long waitMicros(RequestRecord record) {
        return (record.status() == 0 ? record.nanos() : record.firstByteNanos()) / 1000;
    }

    /** Returns what {@link #target} would be for a request if nothing were truncated. */
    static String fullTarget(RequestRecord record) {
        return root(record) + UrlText.of(record.request().target());
    }

    private static String root(RequestRecord record) {
        return record.visitor().scheme() + "://" + Tokens.lower(record.request().authority());
    }

    private static String shown(String text) {
        StringBuilder shown = new StringBuilder(Math.min(text.length(), MAX_CHARS));
        int at = 0;
        for (; at < text.length() && shown.length() < MAX_CHARS; at++) {
            char next = text.charAt(at);
            if (next >= ' ' && next <= '~') {
                shown.append(next);
            } else {
                HexFormat.of().withUpperCase().toHexDigits(shown.append('%'), (byte) next);
            }
        }
        return shown.append(at < text.length() ? CUT : "").toString();
    }

    private static String client(InetAddress address) {
        if (!(address instanceof Inet6Address) || address.isLoopbackAddress()) {
            return NetUtil.toAddressString(address);
        }
        byte[] network = address.getAddress();
        Arrays.fill(network, Long.BYTES, network.length, (byte) 0);
        return NetUtil.bytesToIpAddress(network) + "/64";
    }

    /** Returns the URL with its query, which is the name under which the request is explained. */
    public String target() {
        return query.isEmpty() ? url : url + "?" + query;
    }

    /** Returns this request without its query, unless all guests can get the same response. */
    SampledRequest withoutPersonalQuery() {
        boolean isPersonal =
                isPrivate
                        || !(method.equals("GET") || method.equals("HEAD"))
                        || !obstacle.kind().nature().isCacheable();
        return isPersonal && !query.isEmpty()
                ? with(UrlText.HIDDEN, pageView, reason, weight)
                : this;
    }

    boolean isTruncated() {
        return url.endsWith(CUT) || query.endsWith(CUT);
    }

    public Kind kind() {
        return Kind.of(source, status);
    }

    /** Returns this request, which is no longer a page view if its site's rules have changed. */
    SampledRequest under(Routes routes) {
        boolean isSame = pageView == PageView.NONE || revision == routes.revision(site);
        return isSame ? this : with(query, PageView.OUTDATED, reason, weight);
    }

    SampledRequest withWeight(double next) {
        return with(reason, next);
    }

    SampledRequest with(String nextReason, double nextWeight) {
        return with(query, pageView, nextReason, nextWeight);
    }

    private SampledRequest with(
            String nextQuery, PageView nextView, String nextReason, double nextWeight) {
        return new SampledRequest(
                site,
                revision,
                method,
                url,
                nextQuery,
                client,
                agent,
                nextView,
                isPrivate,
                isUnconvertedImage,
                obstacle,
                status,
                source,
                nextReason,
                bytes,
                originMicros,
                nextWeight);
    }

    /**
     * Groups the requests by name and returns the highest-ranked groups in descending order.
     *
     * @param name returns the value to group by, such as the URL or the client
     * @param measure returns the value to rank by. Groups for which it is 0 are omitted.
     * @param limit the maximum number of groups to return
     */
    public static List<TopEntry> top(
            List<SampledRequest> requests,
            Function<SampledRequest, String> name,
            ToLongFunction<TopEntry> measure,
            int limit) {
        return requests.stream().collect(groupingBy(name)).entrySet().stream()
                .map(group -> entry(group.getKey(), group.getValue(), ""))
                .filter(entry -> measure.applyAsLong(entry) > 0)
                .sorted(Comparator.comparingLong(measure).reversed().thenComparing(TopEntry::name))
                .limit(limit)
                .toList();
    }

    /** Works like {@link #top} for the URLs without their queries, and gives each an example. */
    public static List<TopEntry> topPaths(
            List<SampledRequest> requests, ToLongFunction<TopEntry> measure, int limit) {
        var byPath = requests.stream().collect(groupingBy(SampledRequest::url));
        List<TopEntry> paths = new ArrayList<>();
        for (TopEntry path : top(requests, SampledRequest::url, measure, limit)) {
            List<SampledRequest> group = Objects.requireNonNull(byPath.get(path.name()));
            // Rounding can leave each of the URLs with nothing, although their sum is positive.
            String example =
                    top(group, SampledRequest::target, measure, 1).stream()
                            .map(TopEntry::name)
                            .findFirst()
                            .orElse(group.getFirst().target());
            paths.add(entry(path.name(), group, example));
        }
        return paths;
    }

    private static TopEntry entry(String name, List<SampledRequest> group, String example) {
        return new TopEntry(
                name,
                sum(group, _ -> 1),
                sum(group, each -> each.kind() == Kind.CACHE ? 1 : 0),
                sum(group, each -> each.kind() == Kind.ORIGIN ? 1 : 0),
                sum(group, each -> each.kind() == Kind.ERROR ? 1 : 0),
                sum(group, SampledRequest::bytes),
                sum(group, SampledRequest::originMicros) / 1000,
                example);
    }

    private static long sum(List<SampledRequest> group, ToLongFunction<SampledRequest> value) {
        return Math.round(
                group.stream().mapToDouble(each -> each.weight() * value.applyAsLong(each)).sum());
    }
}
