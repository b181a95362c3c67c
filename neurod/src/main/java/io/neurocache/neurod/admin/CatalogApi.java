package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Listing;
import io.neurocache.cluster.admin.AdminReply.PurgeCount;
import io.neurocache.cluster.admin.AdminReply.Top;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.edge.CacheInspector.StoredObject;
import io.neurocache.edge.Edge;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.handler.access.ChosenSite;
import io.neurocache.edge.handler.access.SiteLimit;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.NameParser;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.neurod.admin.ObjectSearch.Page;
import io.neurocache.neurod.cluster.TopEntries;
import io.neurocache.neurod.cluster.UnreportedHits;
import io.neurocache.neurod.common.http.BlockingRequests;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.common.http.Responses;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the admin endpoints that list and look up cached objects. The most requested objects come
 * from the catalog, a replicated record of which nodes hold which objects, and from the hits that
 * this node has not reported to it. All other objects are found by querying every node.
 *
 * <p>The handlers are called on an event loop after the client has been authorized, and hand their
 * work to other threads.
 */
final class CatalogApi {
    private static final int DEFAULT_TOP = 50;
    private static final int MAX_TOP = 1_000;
    private static final int MAX_OBJECTS = 10_000;

    /** The default search timeout, which is shorter than the dashboard's request timeout. */
    private static final int DEFAULT_TIMEOUT_MILLIS = 2_000;

    private static final int MAX_TIMEOUT_MILLIS = 600_000;

    /**
     * The maximum time that a node spends on one page of results. A page also ends when it reaches
     * {@link #PAGE_CHARS}, with each object counting as the length of its key plus {@link
     * #OBJECT_CHARS}.
     */
    private static final Duration PAGE_TIME = Duration.ofMillis(250);

    private static final int PAGE_CHARS = 256 << 10;
    private static final int OBJECT_CHARS = 100;

    /** The number of objects that the edge's worker thread examines in one task. */
    private static final int STEP = 128;

    /**
     * The maximum length of a key that is sent to another node as a range bound, so that the
     * request URL does not grow too long.
     */
    private static final int MAX_BOUND_CHARS = 512;

    /**
     * Matches prefixes that include URL parameters, a nested URL or a link's signature. Read-only
     * clients may not search by such a prefix, because doing so would let them guess the secrets
     * that {@link UrlText} hides, one character at a time.
     */
    private static final Predicate<String> PARAMETERS =
            Pattern.compile("[?;].|/.*://.|/expires.*signature").asPredicate();

    private final Edge edge;
    private final ClusterServer cluster;
    private final UnreportedHits hits;
    private final RelayApi relay;
    private final Function<Exchange, Scope> scopes;

    /**
     * The limiters for key lookups. Each access scope has its own limiter, so that read-only
     * clients cannot crowd out administrators.
     */
    private final Map<Scope, BlockingRequests> lookups = new ConcurrentHashMap<>();

    private final Map<Scope, BlockingRequests> scans = new ConcurrentHashMap<>();
    private final Map<Scope, BlockingRequests> tops = new ConcurrentHashMap<>();
    private final BlockingRequests pages = new BlockingRequests("object-page", 32);

    /**
     * The result of looking up one object.
     *
     * @param here this node's copy, or null if it has no copy
     */
    private record Found(
            @JsonUnwrapped CachedObject object, List<Integer> missingNodes, @Nullable Copy here) {}

    /**
     * Describes this node's copy of an object.
     *
     * @param stored when the copy was stored, in milliseconds since the epoch
     */
    private record Copy(boolean fresh, long stored, long bytes) {}

    /**
     * The objects that a request selects with its {@code key} or {@code prefix} parameter. A
     * request with neither parameter selects all objects.
     *
     * @param names the cache keys to try, most likely first, or the prefixes to match if {@code
     *     isKey} is false
     * @param filter a further condition on the keys
     * @param parameter the query parameters that select the same objects on another node
     */
    private record Selection(
            boolean isKey, List<String> names, Predicate<String> filter, String parameter) {
        boolean matches(String key) {
            return (isKey ? names.contains(key) : names.stream().anyMatch(key::startsWith))
                    && filter.test(key);
        }
    }

    /**
     * The keys that a search still needs. An empty bound does not apply.
     *
     * @param beforeShown an upper bound for the keys as they are shown, with their secrets hidden
     */
    private record Range(String after, String before, String beforeShown) {
        boolean contains(String key) {
            return ObjectSearch.isBetween(after, key, before)
                    && (beforeShown.isEmpty() || UrlText.of(key).compareTo(beforeShown) < 0);
        }

        /**
         * The names of the bounds with secrets include "key", so that the access log hides them.
         */
        String parameters() {
            return "&after_key=%s&before_key=%s&before_shown=%s"
                    .formatted(
                            encode(after.substring(0, Math.min(after.length(), MAX_BOUND_CHARS))),
                            before.length() > MAX_BOUND_CHARS ? "" : encode(before),
                            beforeShown.length() > MAX_BOUND_CHARS ? "" : encode(beforeShown));
        }
    }

    /** Sends a search result to the client. Implementations may block. */
    interface Receiver {
        void accept(Listing listing) throws RequestException, IOException, InterruptedException;
    }

    CatalogApi(
            Edge edge,
            ClusterServer cluster,
            UnreportedHits hits,
            RelayApi relay,
            Function<Exchange, Scope> scopes) {
        this.edge = edge;
        this.cluster = cluster;
        this.hits = hits;
        this.relay = relay;
        this.scopes = scopes;
    }

    private Selection select(Exchange exchange, Query query) throws RequestException {
        boolean isKey = query.values().containsKey("key");
        String parameter = isKey ? "key" : "prefix";
        String name = query.text(parameter);
        String search = query.text("search");
        NameParser parser = edge.names();
        try {
            Function<String, List<String>> parse = isKey ? this::keysOf : parser::storedPrefixes;
            List<String> names = List.of("");
            Predicate<String> filter = NameSearch.of(search)::matches;
            SiteLimit site =
                    query.text("site").isEmpty() ? null : new ChosenSite(query.text("site"));
            if (isKey || !name.isEmpty()) {
                names =
                        site == null
                                ? parse.apply(name)
                                : namesOn(site, parser.routes(), name, parse);
            }
            if (site != null) {
                filter = filter.and(key -> site.covers(parser.routes(), key));
            }
            if (!isKey
                    && scopes.apply(exchange) == Scope.READ
                    && names.stream().anyMatch(PARAMETERS)) {
                throw new RequestException(
                        403,
                        "Searching by a prefix that includes URL parameters requires the purge"
                                + " scope.");
            }
            return new Selection(
                    isKey,
                    names,
                    filter,
                    "%s=%s&search=%s&site=%s"
                            .formatted(
                                    parameter,
                                    encode(name),
                                    encode(search),
                                    encode(query.text("site"))));
        } catch (IllegalArgumentException e) {
            throw new RequestException("Invalid name: " + e.getMessage() + ".");
        }
    }

    private List<String> keysOf(String name) {
        List<String> keys = edge.names().storedKeys(name);
        return Stream.concat(keys.stream(), keys.stream().map(CacheKey::conditional)).toList();
    }

    /** Returns the keys or prefixes that a name has on a site, as a purge would find them. */
    private static List<String> namesOn(
            SiteLimit site, Routes routes, String name, Function<String, List<String>> parse)
            throws RequestException {
        List<String> names =
                site.withHosts(routes, name).stream().map(parse).flatMap(List::stream).toList();
        // The prefix of all pages has no host.
        if (!names.contains("https://")
                && names.stream().noneMatch(each -> site.covers(routes, each))) {
            throw new RequestException(site.refusal(routes));
        }
        return names;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    void top(Exchange exchange, Query query) throws RequestException {
        Selection selection = select(exchange, query);
        int limit = query.count("limit", DEFAULT_TOP, MAX_TOP);
        boolean isByBytes = query.text("by").equals("bytes");
        Rank rank = (requests, size) -> (double) requests * (isByBytes ? size : 1);
        if (NameSearch.of(query.text("search")).equals(NameSearch.ALL)) {
            limiter(tops, exchange, 16)
                    .start(
                            exchange,
                            () -> {
                                Top listed = popular(selection, rank, limit);
                                Responses.json(
                                        exchange,
                                        new Top(
                                                ranked(listed.objects(), rank, limit),
                                                listed.complete()));
                            });
            return;
        }
        // The catalog lists only popular objects, so a search has to ask the nodes.
        Receiver receiver =
                found -> {
                    boolean isAll = !found.more() && found.missingNodes().isEmpty();
                    Map<String, CachedObject> all = new LinkedHashMap<>();
                    if (found.more()) {
                        // The most requested matches may be among those that were left out.
                        popular(selection, rank, limit)
                                .objects()
                                .forEach(each -> all.put(each.key(), each));
                    }
                    found.objects().forEach(each -> all.put(each.key(), each));
                    Responses.json(
                            exchange,
                            new Top(ranked(List.copyOf(all.values()), rank, limit), isAll));
                };
        search(exchange, query, selection, null, MAX_TOP, receiver);
    }

    /** Computes an object's rank from its number of requests and its size in bytes. */
    private interface Rank {
        double of(long requests, long size);
    }

    /** Returns the candidates for the highest ranks, with the secrets still in their keys. */
    private Top popular(Selection selection, Rank rank, int limit)
            throws IOException, InterruptedException {
        Top listed = await(done -> findInCatalog(selection, rank, limit, done));
        Map<String, CachedObject> candidates = new LinkedHashMap<>();
        listed.objects().forEach(each -> candidates.put(each.key(), each));
        // In a cluster, the hits reach the catalog soon, and only it knows the other holders.
        if (relay.members().size() == 1) {
            List<String> keys = List.copyOf(hits.mostHit(MAX_TOP, selection::matches).keySet());
            lookUp(keys).forEach(each -> candidates.put(each.key(), copy(each)));
        }
        return new Top(List.copyOf(candidates.values()), listed.complete());
    }

    /** Returns the objects with the highest ranks, and hides the secrets in their keys. */
    private List<CachedObject> ranked(List<CachedObject> objects, Rank rank, int limit)
            throws IOException, InterruptedException {
        Comparator<CachedObject> order =
                Comparator.comparingDouble(each -> rank.of(each.requests(), each.size()));
        return withRequests(objects).stream()
                .sorted(order.reversed())
                .limit(limit)
                .map(each -> with(each, UrlText.of(each.key()), each.requests()))
                .toList();
    }

    private void findInCatalog(Selection selection, Rank rank, int limit, Consumer<Top> callback) {
        new TopEntries(cluster, limit, each -> rank.of(each.accessCount(), each.object().size()))
                .matching(entry -> selection.matches(entry.key().text()))
                .find((best, isComplete) -> {
                    List<CachedObject> objects = best.stream().map(CatalogApi::listed).toList();
                    callback.accept(new Top(objects, isComplete));
                });
    }

    private static CachedObject listed(CacheEntry entry) {
        return new CachedObject(
                entry.key().text(),
                entry.object().size(),
                HexFormat.of().formatHex(entry.object().hash().array()),
                TimeUnit.SECONDS.toMillis(entry.object().expires()),
                entry.accessCount(),
                entry.edges(),
                entry.putIndex() > 0);
    }

    /** Lists objects with their full keys, which may contain secrets. */
    void list(Exchange exchange, Query query) throws RequestException {
        Receiver receiver =
                found -> {
                    List<CachedObject> objects = withRequests(found.objects());
                    Responses.json(
                            exchange, new Listing(objects, found.more(), found.missingNodes()));
                };
        search(
                exchange,
                query,
                select(exchange, query),
                query.text("after"),
                limit(query),
                receiver);
    }

    /**
     * Gives each object its count in the catalog, plus the hits that this node has not reported.
     */
    private List<CachedObject> withRequests(List<CachedObject> objects)
            throws IOException, InterruptedException {
        List<ByteString> keys = objects.stream().map(each -> ByteString.utf8(each.key())).toList();
        Map<String, Long> requests = new HashMap<>();
        for (int i = 0; i < keys.size(); i += MAX_TOP) {
            List<ByteString> some = keys.subList(i, Math.min(keys.size(), i + MAX_TOP));
            List<CacheEntry> entries = await(done -> cluster.findCacheEntries(some, done));
            entries.forEach(entry -> requests.put(entry.key().text(), entry.accessCount()));
        }
        return objects.stream()
                .map(each ->
                        with(
                                each,
                                each.key(),
                                requests.getOrDefault(each.key(), 0L) + hits.count(each.key())))
                .toList();
    }

    private static CachedObject with(CachedObject object, String key, long requests) {
        return new CachedObject(
                key,
                object.size(),
                object.hash(),
                object.expiresMs(),
                requests,
                object.edges(),
                object.upload());
    }

    void object(Exchange exchange, Query query) throws RequestException {
        Selection selection = select(exchange, new Query(Map.of("key", query.text("key"))));
        Receiver receiver = found -> Responses.json(exchange, best(selection.names, found));
        search(exchange, query, selection, null, limit(query), receiver);
    }

    private Found best(List<String> keys, Listing listing)
            throws RequestException, IOException, InterruptedException {
        List<Integer> missing = listing.missingNodes();
        if (listing.objects().isEmpty()) {
            throw missing.isEmpty()
                    ? new RequestException(404, "This object is not cached on any node.")
                    : new RequestException(
                            504,
                            "The object was not found, but nodes " + missing + " did not reply.");
        }
        Comparator<CachedObject> likely = Comparator.comparingInt(each -> keys.indexOf(each.key()));
        CachedObject best = Collections.min(withRequests(listing.objects()), likely);
        StoredObject own = lookUp(List.of(best.key())).stream().findAny().orElse(null);
        Copy here = own == null ? null : new Copy(own.isFresh(), own.storedAtMillis(), own.bytes());
        return new Found(with(best, UrlText.of(best.key()), best.requests()), missing, here);
    }

    /**
     * Responds with the number and size of the objects that a purge would remove, without removing
     * anything.
     */
    void count(Exchange exchange, Query query) throws RequestException {
        long names = Stream.of("key", "prefix").filter(name -> !query.text(name).isEmpty()).count();
        if (names != (query.text("all").equals("true") ? 0 : 1)) {
            throw new RequestException(
                    "Specify \"key\", \"prefix\" or \"all=true\". Objects cannot be counted by"
                            + " tag.");
        }
        Receiver receiver = found -> Responses.json(exchange, count(found));
        search(exchange, query, select(exchange, query), null, limit(query), receiver);
    }

    static PurgeCount count(Listing listing) {
        // Sum in a double to avoid overflow, because an origin can declare an arbitrarily large
        // length.
        double bytes = 0;
        SortedSet<Integer> edges = new TreeSet<>();
        for (CachedObject object : listing.objects()) {
            bytes += (double) object.size() * object.edges().size();
            edges.addAll(object.edges());
        }
        List<Integer> missing = listing.missingNodes();
        boolean isAll = !listing.more() && missing.isEmpty();
        long uploads = listing.objects().stream().filter(CachedObject::upload).count();
        return new PurgeCount(
                listing.objects().size(),
                uploads,
                (long) bytes,
                List.copyOf(edges),
                isAll,
                missing);
    }

    void findKey(Exchange exchange, Query query, String key, Receiver receiver)
            throws RequestException {
        search(exchange, query, exactly(key), null, limit(query), receiver);
    }

    private static Selection exactly(String key) {
        return new Selection(true, List.of(key), _ -> true, "exact_key=" + encode(key));
    }

    private static int limit(Query query) throws RequestException {
        return query.count("limit", MAX_OBJECTS, MAX_OBJECTS);
    }

    /**
     * Searches all nodes.
     *
     * @param after the key after which a listing in the order of the keys starts, or null for a
     *     result whose order must not reveal their secrets
     */
    private void search(
            Exchange exchange,
            Query query,
            Selection selection,
            @Nullable String after,
            int limit,
            Receiver receiver)
            throws RequestException {
        var search =
                after == null ? ObjectSearch.hidingSecrets(limit) : new ObjectSearch(after, limit);
        Duration timeout =
                Duration.ofMillis(
                        query.count("timeout", DEFAULT_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS));
        (selection.isKey ? limiter(lookups, exchange, 16) : limiter(scans, exchange, 4))
                .start(
                        exchange,
                        () -> receiver.accept(search.run(nodes(selection, after), timeout)));
    }

    private BlockingRequests limiter(
            Map<Scope, BlockingRequests> byScope, Exchange exchange, int max) {
        return byScope.computeIfAbsent(
                scopes.apply(exchange), _ -> new BlockingRequests("object-search", max));
    }

    private SortedMap<Integer, ObjectSearch.Source> nodes(
            Selection selection, @Nullable String after) throws IOException, InterruptedException {
        Function<String, Range> range =
                before -> after == null ? new Range("", "", before) : new Range(after, before, "");
        SortedMap<Integer, ObjectSearch.Source> nodes = new TreeMap<>();
        for (Reply.Member member : relay.members()) {
            nodes.put(
                    member.id(),
                    (from, before) -> pageOf(member, selection, range.apply(before), from));
        }
        nodes.put(
                cluster.status().node(),
                (from, before) -> page(selection, range.apply(before), from));
        // A peer of an older release ignores the parameters of the filter.
        nodes.replaceAll((_, source) -> source.only(selection.filter));
        return nodes;
    }

    private Page pageOf(Reply.Member member, Selection selection, Range range, int from)
            throws IOException, InterruptedException {
        String path = "/admin/stored?" + selection.parameter + "&from=" + from + range.parameters();
        return relay.get(member, path, Page.class);
    }

    /** Responds to another node's search with one page of this node's objects. */
    void stored(Exchange exchange, Query query) throws RequestException {
        String exact = query.text("exact_key");
        Selection selection = exact.isEmpty() ? select(exchange, query) : exactly(exact);
        int from = query.count("from", 1, Integer.MAX_VALUE);
        var range =
                new Range(
                        query.text("after_key"),
                        query.text("before_key"),
                        query.text("before_shown"));
        pages.start(exchange, () -> Responses.json(exchange, page(selection, range, from)));
    }

    private Page page(Selection selection, Range range, int from)
            throws IOException, InterruptedException {
        if (selection.isKey) {
            return new Page(lookUp(selection.names).stream().map(this::copy).toList(), 0);
        }
        Predicate<String> wanted = key -> selection.matches(key) && range.contains(key);
        List<CachedObject> found = new ArrayList<>();
        long endNanos = System.nanoTime() + PAGE_TIME.toNanos();
        int next = from;
        for (int chars = 0; next != 0 && chars < PAGE_CHARS && System.nanoTime() - endNanos < 0; ) {
            int position = next;
            List<StoredObject> some = new ArrayList<>();
            next = inspect(() -> edge.inspector().visit(position, STEP, wanted, some::add));
            for (StoredObject object : some) {
                found.add(copy(object));
                chars += OBJECT_CHARS + object.key().length();
            }
        }
        return new Page(found, next);
    }

    private CachedObject copy(StoredObject object) {
        String hash = HexFormat.of().toHexDigits(object.checksum());
        List<Integer> self = List.of(cluster.status().node());
        return new CachedObject(
                object.key(),
                object.bytes(),
                hash,
                object.expiresMillis(),
                0,
                self,
                object.isUpload());
    }

    private List<StoredObject> lookUp(List<String> keys) throws IOException, InterruptedException {
        List<StoredObject> found = new ArrayList<>();
        for (int i = 0; i < keys.size(); i += STEP) {
            Stream<String> some = keys.stream().skip(i).limit(STEP);
            found.addAll(
                    inspect(() ->
                            some.map(edge.inspector()::find).filter(Objects::nonNull).toList()));
        }
        return found;
    }

    private <T> T inspect(Supplier<T> task) throws IOException, InterruptedException {
        return await(CompletableFuture.supplyAsync(task, edge.inspections()));
    }

    static <T> T await(Consumer<Consumer<T>> request) throws IOException, InterruptedException {
        CompletableFuture<T> result = new CompletableFuture<>();
        request.accept(result::complete);
        return await(result);
    }

    static <T> T await(CompletableFuture<T> result) throws IOException, InterruptedException {
        try {
            return result.get(1, TimeUnit.MINUTES);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("this node cannot read its cached objects", e);
        } finally {
            // Cancel the task so that it is skipped if it has not started yet.
            result.cancel(false);
        }
    }
}
