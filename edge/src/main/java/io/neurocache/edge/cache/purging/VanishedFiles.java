package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.cache.upstream.StaleCopy;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.CacheGroups;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.NameHashes;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.EdgeContext;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Expires a site's pages when a style sheet or script that this node has seen gets status 404 or
 * 410, because the cached pages may still refer to it. Page builders and deployments delete such
 * files without any request that the node could recognize as an edit.
 *
 * <p>A file has been seen if it is among the {@link SeenFiles} or has a stored copy. The table
 * knows the files that are not stored, and a copy outlasts a flood of URLs that displaces the
 * table. A file counts once until it is seen again, so broken links and scanners cost no hits. Its
 * query is part of its identity, because one path may serve many bundles.
 *
 * <p>A visitor may be able to make a file come and go, for example with a header. The purges
 * therefore have the pace of forgeable writes, and keep the pages for an outage. They leave the
 * other static files alone, which open tabs may still need.
 *
 * <p>This class is thread-safe.
 */
public final class VanishedFiles implements CallWrapper, AutoCloseable {
    /**
     * How long a purge waits for more files. A browser requests all of a page's files at once, and
     * separate purges would use up the burst.
     */
    private static final long GATHER_MILLIS = 250;

    private static final Set<String> TYPES =
            Set.of(
                    "text/css",
                    "text/javascript",
                    "text/ecmascript",
                    "application/javascript",
                    "application/x-javascript",
                    "application/ecmascript");

    /**
     * The types that buckets and simple servers send for files whose extension they do not know.
     */
    private static final Set<String> VAGUE_TYPES =
            Set.of("", "text/plain", "application/octet-stream", "binary/octet-stream");

    private static final String[] EXTENSIONS = {".css", ".js", ".mjs", ".cjs"};

    private final EdgeContext context;
    private final Supplier<Routes> routes;
    private final PacedPurges purges;
    private final SeenFiles seen;

    /** The tags whose purges wait for more files. Only a file that has been seen can add any. */
    private final Set<String> gathering = ConcurrentHashMap.newKeySet();

    /**
     * Creates an instance that must be closed. This constructor blocks on disk I/O.
     *
     * @param path the file in which the seen files are saved, which does not have to exist
     */
    public VanishedFiles(
            EdgeContext context, Supplier<Routes> routes, Invalidator invalidator, Path path) {
        this.context = context;
        this.routes = routes;
        this.purges = new PacedPurges(invalidator);
        this.seen = new SeenFiles(path, context.environment().worker("edge-files"));
    }

    @Override
    public OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<RequestHead, OriginListener, OriginCall> send) {
        // Some applications have no route for HEAD, so only a GET shows that a file is gone.
        if (!request.head().method().equals("GET")
                || !CacheKey.isPage(request.key())
                || Slice.isKey(request.key())) {
            return send.apply(request.head(), listener);
        }
        return send.apply(
                request.head(),
                ForwardingListener.observingHead(listener, head -> responded(request, head)));
    }

    private void responded(Request request, ResponseHead response) {
        String url = CacheKey.unconditional(request.key());
        int status = response.status();
        if (isFile(url, response) || (status == 304 && isKnown(url, request))) {
            seen.replace(NameHashes.key(url), Math.max(0, context.cluster().appliedIndex()));
        } else if ((status == 404 || status == 410) && isKnown(url, request)) {
            long previous = seen.replace(NameHashes.key(url), SeenFiles.VANISHED);
            if (previous != SeenFiles.VANISHED && !isHandledByPeer(url, request, previous)) {
                SiteHosts.pageTags(routes.get(), url).forEach(tag -> expire(request.loop(), tag));
            }
        }
    }

    /** Returns whether a response contains a style sheet or a script. */
    private static boolean isFile(String url, ResponseHead response) {
        if (response.status() != 200 && response.status() != 206) {
            return false;
        }
        String type = MediaTypes.of(response.fields());
        return TYPES.contains(type) || (VAGUE_TYPES.contains(type) && hasExtension(url));
    }

    /** This runs for most misses, so it allocates nothing. */
    private static boolean hasExtension(String url) {
        int end = Tokens.indexOf(url, '?', 0, url.length());
        for (String extension : EXTENSIONS) {
            if (url.regionMatches(
                    true, end - extension.length(), extension, 0, extension.length())) {
                return true;
            }
        }
        return false;
    }

    private boolean isKnown(String url, Request request) {
        StaleCopy copy = request.copy();
        return seen.contains(NameHashes.key(url)) || (copy != null && isFile(url, copy.stored()));
    }

    /**
     * Returns whether the response comes from a peer, and the pages have expired since this node
     * last saw the file. That peer has then almost certainly counted the file, and the pages would
     * otherwise expire again for each node that requests it.
     */
    private boolean isHandledByPeer(String url, Request request, long seenIndex) {
        if (seenIndex == SeenFiles.UNKNOWN || !request.isFromPeer().getAsBoolean()) {
            return false;
        }
        long[] tags = {NameHashes.tag(CacheGroups.tag(CacheKey.authority(url), CacheGroups.PAGES))};
        return context.cluster().activePurges().verdict(seenIndex, "", tags) != Verdict.CURRENT;
    }

    private void expire(EventLoop loop, String tag) {
        if (gathering.add(tag)) {
            var _ = loop.schedule(() -> submit(loop, tag), GATHER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void submit(EventLoop loop, String tag) {
        gathering.remove(tag);
        var change =
                new Invalidator.Change(
                        Purge.Target.TAGS,
                        tag,
                        Purge.Mode.INVALIDATE,
                        Invalidator.Cause.UNVERIFIED);
        var _ = purges.submit(loop, Caller.EDGE, change, context.clock().nanoTime());
    }

    @Override
    public void close() {
        seen.close();
    }
}
