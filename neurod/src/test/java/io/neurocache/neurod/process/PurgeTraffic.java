package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.sim.PendingNodes;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Publishers that update objects at an origin and purge them, or replace them with PUT, and readers
 * that check every response against the purges acknowledged before the request. A 202 acknowledges
 * a purge for every node that it does not list as pending.
 *
 * <p>{@link #run} is for one thread, which injects faults into the nodes and reports them with
 * {@link #replace} and {@link #troubleBegins}.
 */
final class PurgeTraffic {
    private static final int KEYS = 24;

    /** The first keys have an origin, the others are stored with PUT. */
    private static final int FETCHED = 16;

    private static final int PUBLISHERS = 4;
    private static final int READERS_PER_EDGE = 3;
    private static final int MAX_TOLD = 10;
    private static final int MIN_READS = 1_000;
    private static final Duration MAX_LATE = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final VersionedOrigin origin;
    private final int nodes;
    private final AtomicReferenceArray<NeurodProcess> edges;

    /** A token that all nodes accept, even after losing their disks. */
    private final String token;

    private final AtomicBoolean isStopped = new AtomicBoolean();
    private volatile boolean isPublishing = true;

    /** For each node and key, the oldest version that the node may serve. */
    private final List<AtomicIntegerArray> settled = new ArrayList<>();

    /** For each key, the newest version that a response has acknowledged for any node. */
    private final AtomicIntegerArray committed = new AtomicIntegerArray(KEYS);

    /** The nodes that have confirmed a change since the last call to {@link #expectRecovery}. */
    private final Set<Integer> confirming = ConcurrentHashMap.newKeySet();

    /** The nodes that have served a hit since the last call to {@link #expectRecovery}. */
    private final Set<Integer> hitting = ConcurrentHashMap.newKeySet();

    /** For each node, the keys that it served as hits while the changes were paused. */
    private final List<Set<Integer>> cachedKeys = new ArrayList<>();

    private final List<Future<?>> running = new ArrayList<>();
    private final boolean hasOutages;

    private final Queue<String> stale = new ConcurrentLinkedQueue<>();
    private final Queue<Long> calmNanos = new ConcurrentLinkedQueue<>();
    private final Queue<Long> troubledNanos = new ConcurrentLinkedQueue<>();
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong hits = new AtomicLong();
    private final AtomicLong pending = new AtomicLong();
    private final AtomicLong oldWhilePending = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong unanswered = new AtomicLong();

    /** Incremented whenever a fault starts or ends, so the value is odd while a fault is active. */
    private final AtomicLong troubles = new AtomicLong();

    /** Faults that are injected during the traffic. */
    interface Faults {
        /** Injects faults until the time is up. */
        void happen(SplittableRandom random) throws Exception;
    }

    /**
     * Prepares the traffic.
     *
     * @param hasOutages whether faults may take down a majority. In that case, purges may fail for
     *     as long as a fault lasts, and the clients pause between requests to leave CPU time for
     *     restarts.
     */
    PurgeTraffic(NeurodCluster cluster, VersionedOrigin origin, boolean hasOutages)
            throws IOException {
        this.hasOutages = hasOutages;
        this.origin = origin;
        this.nodes = cluster.size();
        this.edges = new AtomicReferenceArray<>(nodes);
        for (int node = 0; node < nodes; node++) {
            edges.set(node, cluster.node(node));
            cachedKeys.add(ConcurrentHashMap.newKeySet());
            settled.add(new AtomicIntegerArray(KEYS));
        }
        this.token = cluster.secret().adminTokens().getFirst();
    }

    /** Sets the new process of a restarted node. */
    void replace(int node, NeurodProcess process) {
        edges.set(node, process);
    }

    /** Marks the start of a fault, during which purges may take longer. */
    void troubleBegins() {
        troubles.incrementAndGet();
    }

    /** Marks the end of a fault. */
    void troubleEnds() {
        troubles.incrementAndGet();
    }

    /**
     * Pauses or resumes the content updates. Without a pause, purges keep the caches almost empty.
     */
    void setPublishing(boolean isPublishing) {
        this.isPublishing = isPublishing;
    }

    /** Returns whether a node has served half of the origin's objects as hits during a pause. */
    boolean isWarm(int edge) {
        return cachedKeys.get(edge).size() >= FETCHED / 2;
    }

    /** Returns whether a node has served an old version while a 202 listed it as pending. */
    boolean hasSeenOldVersionOnPendingNode() {
        return oldWhilePending.get() > 0;
    }

    /** Starts the period that {@link #hasRecovered} looks at. */
    void expectRecovery() {
        confirming.clear();
        hitting.clear();
    }

    /**
     * Returns whether every node has confirmed a change and served a hit. Fails if a client has
     * failed.
     */
    boolean hasRecovered() {
        for (Future<?> client : running) {
            if (client.state() == Future.State.FAILED) {
                throw new AssertionError("a client failed", client.exceptionNow());
            }
        }
        return confirming.size() == nodes && hitting.size() == nodes;
    }

    /** Runs the traffic while faults are injected. Fails if any thread fails. */
    void run(long seed, Faults faults) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < PUBLISHERS; i++) {
                int first = i;
                SplittableRandom own = random.split();
                running.add(threads.submit(() -> publish(first, own)));
            }
            for (int i = 0; i < READERS_PER_EDGE * nodes; i++) {
                int edge = i % nodes;
                SplittableRandom own = random.split();
                // Reads of an upload wait while its PUT is pending, so one reader per node skips
                // the uploads.
                int keys = i < nodes ? FETCHED : KEYS;
                running.add(threads.submit(() -> read(edge, keys, own)));
            }
            try {
                faults.happen(random);
            } finally {
                isStopped.set(true);
            }
            for (Future<?> one : running) {
                one.get(60, TimeUnit.SECONDS);
            }
        }
    }

    /** Returns responses older than a version acknowledged before their request. */
    List<String> stale() {
        return List.copyOf(stale);
    }

    /**
     * Returns whether the run should continue. A busy machine gets up to an extra minute to
     * complete enough reads.
     */
    boolean continuesAfter(long endNanos) {
        long lateNanos = System.nanoTime() - endNanos;
        return lateNanos < 0 || (reads.get() < MIN_READS && lateNanos < MAX_LATE.toNanos());
    }

    /** Fails if the hit ratio is too low for a meaningful test. */
    void assertHits() {
        assertTrue(hits.get() > reads.get() / 10, "hits " + hits + " of " + reads);
    }

    /** Waits a fixed time, which the schedule of faults requires. */
    static void pass(int millis) {
        long end = System.nanoTime() + Duration.ofMillis(millis).toNanos();
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    // ---- Publishers, each with its own keys.

    private void publish(int first, SplittableRandom random) {
        try (HttpClient client = client()) {
            for (int version = 1; !isStopped.get(); version++) {
                if (!isPublishing) {
                    pass(20);
                    continue;
                }
                int key = first + PUBLISHERS * random.nextInt(KEYS / PUBLISHERS);
                if (key < FETCHED) {
                    origin.publish(name(key), version);
                }
                if (settle(client, key, version, random)) {
                    acknowledge(key, version, Set.of());
                }
                pass(hasOutages ? 200 : 0);
            }
        }
    }

    /** Records that only the pending nodes may still serve a version older than the given one. */
    private void acknowledge(int key, int version, Set<Integer> pendingIds) {
        for (int edge = 0; edge < nodes; edge++) {
            if (!pendingIds.contains(edge + 1)) {
                settled.get(edge).set(key, version);
            }
        }
        committed.set(key, version);
    }

    /**
     * Purges or puts until a node confirms it. Returns false if the time is up first, or if the
     * publisher leaves a purge pending. It does so for half of the purges, so that new purges also
     * start in the middle of a fault.
     */
    private boolean settle(HttpClient client, int key, int version, SplittableRandom random) {
        int edge = random.nextInt(nodes);
        boolean polls = key >= FETCHED || random.nextBoolean();
        for (int tries = 0;
                tries < 60;
                tries = hasOutages && troubles.get() % 2 == 1 ? 0 : tries + 1) {
            long before = troubles.get();
            long begun = System.nanoTime();
            HttpRequest.Builder request = change(edge, key, version, random);
            try {
                HttpResponse<String> response =
                        client.send(request.timeout(TIMEOUT).build(), BodyHandlers.ofString(UTF_8));
                while (response.statusCode() == 202 && !isStopped.get()) {
                    pending.incrementAndGet();
                    acknowledge(key, version, PendingNodes.in(response.body()));
                    if (!polls) {
                        return false;
                    }
                    pass(20);
                    String location = response.headers().firstValue("Location").orElseThrow();
                    response =
                            client.send(
                                    requestAt(edge, location).timeout(TIMEOUT).build(),
                                    BodyHandlers.ofString(UTF_8));
                }
                if (response.statusCode() == 202) {
                    return false;
                }
                if (response.statusCode() / 100 == 2
                        || (response.statusCode() == 404
                                && response.request().method().equals("DELETE"))) {
                    confirming.add(edge);
                    boolean isCalm = before % 2 == 0 && troubles.get() == before;
                    (isCalm ? calmNanos : troubledNanos).add(System.nanoTime() - begun);
                    return true;
                }
                assertEquals(503, response.statusCode(), response.body());
                refusals.incrementAndGet();
                pass(20);
            } catch (IOException e) {
                unanswered.incrementAndGet();
                pass(hasOutages ? 20 : 0);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
            edge = (edge + 1) % nodes;
            if (isStopped.get()) {
                return false;
            }
        }
        throw new AssertionError("no node acknowledged a purge of " + name(key));
    }

    private HttpRequest.Builder change(int edge, int key, int version, SplittableRandom random) {
        String name = name(key);
        String tag = "tag-" + name.replace('/', '-');
        if (key >= FETCHED) {
            return requestAt(edge, "/cache/" + name).PUT(BodyPublishers.ofString("" + version));
        }
        return switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> requestAt(edge, "/cache/" + name).DELETE();
            case 4, 5 -> purge(edge, "{\"tags\":[\"" + tag + "\"]}");
            case 6 ->
                    purge(edge, "{\"tags\":[\"" + tag.substring(0, tag.lastIndexOf('-')) + "\"]}");
            case 7 -> purge(edge, "{\"keys\":[\"" + name + "\"]}");
            case 8 -> purge(edge, "{\"prefix\":\"" + name.substring(0, name.indexOf('/')) + "\"}");
            default -> purge(edge, "{\"all\":true}");
        };
    }

    private HttpRequest.Builder purge(int edge, String json) {
        return requestAt(edge, "/purge").POST(BodyPublishers.ofString(json));
    }

    /** Creates a request with a token, as if it had been forwarded by a TLS-terminating proxy. */
    private HttpRequest.Builder requestAt(int edge, String path) {
        return HttpRequest.newBuilder(edges.get(edge).uri(path))
                .header("X-Forwarded-Proto", "https")
                .header("Authorization", "Bearer " + token);
    }

    /** Objects that one purge can cover belong to the same publisher. */
    private static String name(int key) {
        return (key < FETCHED ? "g" : "put") + key % PUBLISHERS + "/k" + key;
    }

    private static HttpClient client() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(2))
                .build();
    }

    // ---- Readers.

    private void read(int edge, int keys, SplittableRandom random) {
        while (!isStopped.get()) {
            try (HttpClient client = client()) {
                readAll(client, edge, keys, random);
            } catch (IOException e) {
                unanswered.incrementAndGet();
                pass(20);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void readAll(HttpClient client, int edge, int keys, SplittableRandom random)
            throws IOException, InterruptedException {
        while (!isStopped.get()) {
            int key = random.nextInt(keys);
            pass(hasOutages ? 40 : 0);
            int newest = committed.get(key);
            int floor = settled.get(edge).get(key);
            HttpRequest request =
                    HttpRequest.newBuilder(edges.get(edge).uri("/cache/" + name(key)))
                            .timeout(TIMEOUT)
                            .build();
            HttpResponse<String> response = client.send(request, BodyHandlers.ofString(UTF_8));
            reads.incrementAndGet();
            if (response.statusCode() == 200) {
                judge(edge, key, floor, newest, response);
            }
        }
    }

    private void judge(int edge, int key, int floor, int newest, HttpResponse<String> response) {
        String status = response.headers().firstValue("Cache-Status").orElse("");
        if (status.contains("hit")) {
            hits.incrementAndGet();
            hitting.add(edge);
            if (!isPublishing && key < FETCHED) {
                cachedKeys.get(edge).add(key);
            }
        }
        int version = Integer.parseInt(response.body());
        if (version >= floor && version < newest) {
            oldWhilePending.incrementAndGet();
        }
        if (version < floor && stale.size() < MAX_TOLD) {
            stale.add(
                    "edge "
                            + (edge + 1)
                            + " answered "
                            + name(key)
                            + " with "
                            + version
                            + " after "
                            + floor
                            + " was acknowledged: "
                            + status);
        }
    }

    /** Prints a summary. */
    void report() {
        System.out.printf(
                "purges: %d reads, %d hits, %d origin requests; %d times pending, %d purges"
                        + " rejected, %d requests without a response; %d old responses from pending"
                        + " nodes, %d stale%n",
                reads.get(),
                hits.get(),
                origin.requests(),
                pending.get(),
                refusals.get(),
                unanswered.get(),
                oldWhilePending.get(),
                stale.size());
        System.out.println("purges: without faults: " + percentiles(calmNanos));
        System.out.println("purges: during faults: " + percentiles(troubledNanos));
    }

    private static String percentiles(Queue<Long> nanos) {
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        return sorted.length == 0
                ? "none"
                : "%d purges, p50 %.1f ms, p99 %.1f ms, worst %.1f ms"
                        .formatted(
                                sorted.length,
                                sorted[sorted.length / 2] / 1e6,
                                sorted[(int) (sorted.length * 0.99)] / 1e6,
                                sorted[sorted.length - 1] / 1e6);
    }
}
