package io.neurocache.neurod.monitoring.traffic;

import static java.util.stream.Collectors.groupingBy;

import io.netty.util.NetUtil;
import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.model.exchange.MissReason;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A request in a sample. Its texts are printable ASCII without secrets, but a visitor chose them.
 * Those that were too long end in "...".
 *
 * @param url without its query
 * @param client an IPv4 address or an IPv6 network, as rate limits count them
 * @param reason why it reached an origin, a {@link MissReason} in lower case; otherwise empty
 * @param originMicros how long it waited for an origin
 * @param weight the number of requests that it represents
 */
public record SampledRequest(
        String site,
        String method,
        String url,
        String query,
        String client,
        String agent,
        int status,
        Outcome source,
        String reason,
        long bytes,
        long originMicros,
        double weight) {
    static final int MAX_CHARS = 200;

    /** Each kind has its own sample, so that a million hits do not displace a few errors. */
    public enum Kind {
        CACHE,
        ORIGIN,
        ERROR,
        LOCAL;

        static Kind of(Outcome source, int status) {
            return switch (status >= 500 ? Outcome.ERROR : source) {
                case HIT, PEER, STALE -> CACHE;
                case REVALIDATED, MISS, PASS -> ORIGIN;
                case ERROR -> ERROR;
                case LOCAL, TO_PEER, OPERATOR -> LOCAL;
            };
        }
    }

    static SampledRequest of(String site, RequestRecord record) {
        RequestHead request = record.request();
        // Secrets are hidden first: a part of one may not be recognized.
        String target = UrlText.of(request.target());
        int mark = target.indexOf('?');
        String root = record.visitor().scheme() + "://" + Tokens.lower(request.authority());
        Kind kind = Kind.of(record.source(), record.status());
        MissReason reason = record.missReason();
        boolean hasWaited = kind == Kind.ORIGIN || (kind == Kind.ERROR && reason != null);
        return new SampledRequest(
                site,
                shown(request.method()),
                shown(root + (mark < 0 ? target : target.substring(0, mark))),
                mark < 0 ? "" : shown(target.substring(mark + 1)),
                client(record.visitor().address()),
                shown(Objects.requireNonNullElse(request.fields().first("User-Agent"), "")),
                record.status(),
                record.source(),
                kind == Kind.ORIGIN && reason != null ? Tokens.lower(reason.name()).intern() : "",
                record.bodyBytes(),
                // If the client left before the response, it has waited all the time.
                !hasWaited
                        ? 0
                        : (record.status() == 0 ? record.nanos() : record.firstByteNanos()) / 1000,
                1);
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
        return shown.append(at < text.length() ? "..." : "").toString();
    }

    private static String client(InetAddress address) {
        if (!(address instanceof Inet6Address) || address.isLoopbackAddress()) {
            return NetUtil.toAddressString(address);
        }
        byte[] network = address.getAddress();
        Arrays.fill(network, Long.BYTES, network.length, (byte) 0);
        return NetUtil.bytesToIpAddress(network) + "/64";
    }

    public Kind kind() {
        return Kind.of(source, status);
    }

    SampledRequest withWeight(double next) {
        return with(reason, next);
    }

    SampledRequest with(String nextReason, double nextWeight) {
        return new SampledRequest(
                site,
                method,
                url,
                query,
                client,
                agent,
                status,
                source,
                nextReason,
                bytes,
                originMicros,
                nextWeight);
    }

    /** Groups requests by name, and returns the groups with the highest measure, if it is not 0. */
    public static List<TopEntry> top(
            List<SampledRequest> requests,
            Function<SampledRequest, String> name,
            ToLongFunction<TopEntry> measure,
            int limit) {
        return requests.stream().collect(groupingBy(name)).entrySet().stream()
                .map(group -> entry(group.getKey(), group.getValue()))
                .filter(entry -> measure.applyAsLong(entry) > 0)
                .sorted(Comparator.comparingLong(measure).reversed().thenComparing(TopEntry::name))
                .limit(limit)
                .toList();
    }

    private static TopEntry entry(String name, List<SampledRequest> group) {
        return new TopEntry(
                name,
                sum(group, _ -> 1),
                sum(group, each -> each.kind() == Kind.CACHE ? 1 : 0),
                sum(group, each -> each.kind() == Kind.ORIGIN ? 1 : 0),
                sum(group, each -> each.kind() == Kind.ERROR ? 1 : 0),
                sum(group, SampledRequest::bytes),
                sum(group, SampledRequest::originMicros) / 1000);
    }

    private static long sum(List<SampledRequest> group, ToLongFunction<SampledRequest> value) {
        return Math.round(
                group.stream().mapToDouble(each -> each.weight() * value.applyAsLong(each)).sum());
    }
}
