package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.Violation;
import io.neurocache.slab.SlabConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Simulates clients that download more files than a slab can hold, and the server that has those
 * files. Their sizes include zero and the boundaries at which the node changes how it stores or
 * transfers a body. After the faults have stopped, this class checks the rule {@code BecomesAHit}.
 *
 * <p>The server also has a release, which it often replaces right after it has begun to send it. A
 * download that looks complete must consist of the version in its entity tag ({@code OneVersion}).
 *
 * <p>This class is not thread-safe.
 */
final class Downloads {
    private static final int STREAM = 1_009;
    private static final String FOLDER = "/a/files/";
    private static final String RELEASE = FOLDER + "release";
    private static final int MAX_BODY_BYTES =
            (int) SlabConfig.maxBodyBytes(SlabConfig.MIN_SIZE_BYTES);
    private static final int SLAB_PAGE_BYTES = 64 << 10;
    private static final int SLOT_HEADER_BYTES = 8;
    private static final List<Integer> BOUNDARIES = boundaries();

    /** How many requests it may take until the eviction policy admits a file and serves a hit. */
    private static final int MAX_REQUESTS = 30;

    private final NodeSimulation simulation;
    private final World world;
    private final SimRandom random;
    private int lastNumber;
    private int releaseVersion;

    /** A file at the origin. Its path contains everything that determines the response. */
    private record File(int bytes, int number) {
        static File at(String path) {
            String[] parts = path.substring(FOLDER.length()).split("/", 2);
            return new File(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
        }

        String path() {
            return FOLDER + bytes + "/" + number;
        }

        int status() {
            return bytes > 0 ? 200 : List.of(200, 301, 404).get(number % 3);
        }

        String body() {
            return path().repeat(bytes / path().length() + 1).substring(0, bytes);
        }
    }

    Downloads(NodeSimulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.random = SimRandom.of(simulation.plan().seed(), STREAM);
    }

    /**
     * Returns each power of two and the capacity of a slot of that size, plus and minus one byte.
     */
    private static List<Integer> boundaries() {
        return IntStream.iterate(1, size -> size <= MAX_BODY_BYTES, size -> 2 * size)
                .flatMap(size ->
                        size <= SLAB_PAGE_BYTES
                                ? IntStream.of(size - SLOT_HEADER_BYTES, size)
                                : IntStream.of(size))
                .flatMap(size -> IntStream.of(size - 1, size, size + 1))
                .filter(size -> size >= 0)
                .distinct()
                .boxed()
                .toList();
    }

    static boolean isForFile(RequestHead request) {
        return request.target().startsWith(FOLDER);
    }

    /** Returns the origin's response. Half of the responses do not declare their length. */
    Origin.Response respond(RequestHead request) {
        if (request.target().equals(RELEASE)) {
            return release(request);
        }
        File file = File.at(request.target());
        Fields.Builder fields = Fields.builder().add("Cache-Control", "max-age=3600");
        if (file.status() == 301) {
            fields.add("Location", "/");
        }
        if (file.number % 2 == 0) {
            fields.add("Content-Length", String.valueOf(file.bytes));
        }
        return new Origin.Response(new ResponseHead(file.status(), fields.build()), file.body());
    }

    private Origin.Response release(RequestHead request) {
        int version = releaseVersion;
        if (random.chance(200)) {
            releaseVersion++;
        }
        Fields.Builder fields =
                Fields.builder()
                        .add("Cache-Control", "max-age=1")
                        .add("ETag", "\"" + version + "\"");
        return Film.respond(version, request.fields().first("Range"), fields);
    }

    /** Downloads the release, which is stored in slices in the runs with films. */
    private void downloadRelease(int node) {
        var request = new RequestHead("GET", "https", Key.HOST, RELEASE, Fields.EMPTY);
        simulation
                .traffic()
                .send(node, request, "", (head, body, _) -> checkRelease(node, head, body));
    }

    private void checkRelease(int node, ResponseHead head, String body) {
        if (head.status() != 200) {
            return;
        }
        simulation.count("releases");
        int tagged = Traffic.number(String.valueOf(head.fields().first("ETag")));
        if (!body.equals(Film.part(tagged, 0, Film.BYTES))) {
            world.violated(
                    "OneVersion",
                    "n%d sends %s for release %d".formatted(node, Film.versions(body, 0), tagged));
        }
    }

    /** Starts the clients. They stop when fault injection ends. */
    void start() {
        Traffic traffic = simulation.traffic();
        traffic.every(
                100,
                () ->
                        download(
                                traffic.anyNode(),
                                newFile(random.chance(100) ? 0 : anyBoundary()),
                                _ -> {}));
        traffic.every(200, () -> download(traffic.anyNode(), largeFile(), _ -> {}));
        traffic.every(300, () -> downloadRelease(traffic.anyNode()));
    }

    /**
     * Checks that a file of each boundary size becomes a hit on one member, and overflows that
     * member's slab. Then checks that new files still become hits on every member.
     */
    void check(List<Integer> members) {
        int node = members.get(random.nextInt(members.size()));

        // Runs with films limit bodies to a few KiB, so filling a slab would take too long.
        boolean hasFilms = simulation.plan().hasFilms();
        int maxStoredBytes = hasFilms ? (int) Film.SLICE_BYTES : MAX_BODY_BYTES;
        BOUNDARIES.stream()
                .filter(bytes -> bytes <= maxStoredBytes)
                .forEach(bytes -> expectHit(node, newFile(bytes)));
        if (!hasFilms) {
            overflow(node);
        }
        for (int member : members) {
            expectHit(member, newFile(0));
            expectHit(member, newFile(Math.min(anyBoundary(), maxStoredBytes)));
        }
    }

    /** Downloads twice as much as the slab holds. Each file is requested once, as by a crawler. */
    private void overflow(int node) {
        for (long bytes = 0; bytes < 2 * SlabConfig.MIN_SIZE_BYTES; ) {
            File file = random.chance(200) ? newFile(0) : largeFile();
            var _ = isHit(node, file);
            bytes += file.bytes;
        }
        EdgeCounters counters = Objects.requireNonNull(simulation.edge(node)).core().counters();
        assertThat(counters.evictions.sum()).as("evictions on n%d", node).isPositive();
    }

    private void expectHit(int node, File file) {
        for (int i = 0; i < MAX_REQUESTS; i++) {
            if (isHit(node, file)) {
                return;
            }
        }
        throw new Violation("BecomesAHit", "n" + node + " does not cache " + file.path());
    }

    /** Downloads a file, and waits until the node has finished storing it. */
    private boolean isHit(int node, File file) {
        List<ResponseHead> responses = new ArrayList<>();
        download(node, file, responses::add);
        simulation.awaitResponse(node, file.path(), () -> !responses.isEmpty());
        return String.valueOf(responses.getFirst().fields().first("Cache-Status"))
                .contains("; hit");
    }

    private void download(int node, File file, Consumer<ResponseHead> then) {
        var request = new RequestHead("GET", "https", Key.HOST, file.path(), Fields.EMPTY);
        simulation
                .traffic()
                .send(
                        node,
                        request,
                        "",
                        (head, body, _) -> {
                            if (head.status() < 500
                                    && (head.status() != file.status()
                                            || !body.equals(file.body()))) {
                                world.violated(
                                        "IntactBodies",
                                        "n%d sends %s and %d bytes for %s"
                                                .formatted(node, head, body.length(), file.path()));
                            }
                            then.accept(head);
                        });
    }

    private int anyBoundary() {
        return BOUNDARIES.get(random.nextInt(BOUNDARIES.size()));
    }

    private File largeFile() {
        return newFile(random.between(SLAB_PAGE_BYTES, MAX_BODY_BYTES / 4));
    }

    private File newFile(int bytes) {
        lastNumber += random.between(1, 6);
        return new File(bytes, lastNumber);
    }
}
