package io.neurocache.neurod.sim;

import io.neurocache.cluster.sim.World;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.History;
import io.neurocache.raft.sim.check.LinearizabilityChecker;
import io.neurocache.raft.sim.check.Violation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The clients: readers at every node, publishers that change the origin and purge, and writers that
 * PUT and DELETE. Each confirmed change is followed by reads at every node. Only 200, 201, 204 and
 * the 404 of a DELETE confirm a change for all nodes, while a 202 confirms a purge for the nodes
 * that it does not list. Single-threaded.
 */
final class Traffic {
    private static final int STREAM = 1_005;
    private static final int HOT_PAGES = 2;

    /** The upload that is overwritten, but never deleted. */
    static final Key KEPT = new Key(0, true);

    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    private final NodeSimulation simulation;
    private final NodePlan plan;
    private final World world;
    private final SimRandom random;
    private final PurgeRule purges;
    private final PutRule puts = new PutRule();

    private final Map<Key, UploadsStay> uploads = new HashMap<>();

    /** Gets a complete response. */
    interface Callback {
        void responded(ResponseHead head, String body, long causeIndex);
    }

    Traffic(NodeSimulation simulation) {
        this.simulation = simulation;
        plan = simulation.plan();
        world = simulation.world();
        random = SimRandom.of(plan.seed(), STREAM);
        purges = new PurgeRule(world, plan.pages());
    }

    /** Returns the first number in a text; -1 if it has no digits. */
    static int number(String text) {
        Matcher matcher = NUMBER.matcher(text);
        return matcher.find() ? Integer.parseInt(matcher.group()) : -1;
    }

    /** Starts the clients. They stop when fault injection ends. */
    void start() {
        every(plan.readMillis(), this::readBurst);
        every(plan.purgeMillis(), () -> purge(anyNode(), anyPurge(), _ -> {}));
        every(plan.putMillis(), this::write);
        every(
                1_000,
                () -> {
                    Key key = anyPage();
                    probe(key);
                    world.after(
                            (2 * plan.originMillis() + 50) * World.MILLI, () -> raceWithFills(key));
                });
        if (simulation.hasChecks()) {
            every(200, this::readAsCrowd);
        }
        if (plan.hasFilms() || simulation.hasChecks()) {
            // Change pages at the origin without purging them.
            every(400, () -> simulation.origin().publish(anyPage().number()));
        }
        every(
                500,
                () -> {
                    SimEdge edge = simulation.edge(anyNode());
                    if (edge != null) {
                        edge.prefetch(anyPage());
                    }
                });
        every(700, () -> simulation.origin().setDown(random.chance(200)));
    }

    /**
     * Repeats an action at random times with the given mean interval, until fault injection ends.
     */
    void every(int millis, Runnable action) {
        world.after(
                random.between(1, 2_000 * millis) * World.MICRO,
                () -> {
                    if (!simulation.isCalm()) {
                        action.run();
                        every(millis, action);
                    }
                });
    }

    int anyNode() {
        int node = random.between(1, simulation.maxId());
        return simulation.edge(node) != null ? node : random.between(1, simulation.voters());
    }

    private Key anyPage() {
        return simulation.origin().page(random.nextInt(random.chance(400) ? HOT_PAGES : plan.pages()));
    }

    private Key anyUpload() {
        return new Key(random.nextInt(plan.uploads()), true);
    }

    // ---- Readers.

    private void readBurst() {
        int node = anyNode();
        Key key = random.chance(200) ? anyUpload() : anyPage();
        for (int left = random.chance(300) ? 3 : 1; left > 0; left--) {
            readWithin(plan.originMillis(), node, key);
        }
    }

    /** Sends many reads to one node, because it takes about a thousand hits to earn a check. */
    private void readAsCrowd() {
        int node = anyNode();
        for (int i = 0; i < 600; i++) {
            Key key = anyPage();
            world.after(
                    random.between(1, 500_000) * World.MICRO,
                    () -> {
                        if (!simulation.isCalm() && !simulation.origin().isFilm(key)) {
                            read(node, key, _ -> {});
                        }
                    });
        }
    }

    /**
     * Adds an address, because a page is warmed only once two clients have read it. Some visitors
     * also get a cookie, because those are checked differently.
     */
    private Fields ofAnyVisitor(Fields fields) {
        int visitor = random.between(2, 100);
        Fields.Builder own = fields.toBuilder().add("X-Forwarded-For", "192.0.2." + visitor);
        return (visitor % 3 == 0 ? own.add("Cookie", "visitor=" + visitor) : own).build();
    }

    /** Reads a key at every node at once, and at one of them later. */
    private void probe(Key key) {
        for (int node = 1; node <= simulation.maxId(); node++) {
            read(node, key, _ -> {});
        }
        readWithin(plan.leaseMillis(), anyNode(), key);
    }

    /** Reads every page at a node, soon. */
    void readAll(int node) {
        for (int page = 0; page < plan.pages(); page++) {
            readWithin(100, node, simulation.origin().page(page));
        }
    }

    private void readWithin(int millis, int node, Key key) {
        world.after(
                random.between(1, 1_000 * millis) * World.MICRO, () -> read(node, key, _ -> {}));
    }

    /** Reads a key, and checks the response. */
    void read(int node, Key key, Consumer<ResponseHead> then) {
        if (simulation.edge(node) == null) {
            return;
        }
        simulation.checkEdge(node);
        long startNanos = world.nowNanos();
        int operation = key.isUpload() ? puts.read(key) : -1;
        UploadsStay.Put confirmed = key.isUpload() ? upload(key).lastConfirmed() : null;
        Fields fields =
                Fields.of(
                        "Accept-Language", simulation.isCalm() || random.chance(700) ? "en" : "de");
        if ((simulation.hasChecks() || simulation.origin().hasGuestPages())
                && !simulation.isCalm()) {
            fields = ofAnyVisitor(fields);
        }
        if (simulation.origin().hasGuestPages()) {
            // Only a browser can confirm such a page.
            fields = fields.toBuilder().add("User-Agent", "Mozilla/5.0").build();
        }
        boolean isFilm = simulation.origin().isFilm(key);
        boolean isRange = isFilm && !simulation.isCalm() && random.chance(600);
        int first = isRange ? Film.FRAME_BYTES * random.nextInt(Film.FRAMES) : 0;
        int end =
                isRange
                        ? Math.min(Film.BYTES, first + Film.FRAME_BYTES * random.between(1, 400))
                        : Film.BYTES;
        if (isRange) {
            fields = fields.toBuilder().add("Range", "bytes=" + first + "-" + (end - 1)).build();
        } else if (isFilm) {
            fields = fields.toBuilder().add("Accept-Encoding", "gzip").build();
        }
        String dictionary = key.isAsset() ? anyVersionLike(key) : "";
        if (key.isAsset()) {
            fields = fields.toBuilder().addAll(Assets.ofBrowser(key, dictionary)).build();
        }
        SimExchange exchange =
                send(
                        node,
                        new RequestHead("GET", "https", Key.HOST, key.path(), fields),
                        "",
                        (head, body, causeIndex) -> {
                            if (isFilm && (head.status() == 200 || head.status() == 206)) {
                                simulation.count("films");
                                purges.servedFilm(
                                        new PurgeRule.Read(node, key, startNanos, causeIndex, head),
                                        decoded(head, body),
                                        first,
                                        end);
                            } else if (head.status() == 200 && !key.isUpload()) {
                                purges.served(
                                        new PurgeRule.Read(node, key, startNanos, causeIndex, head),
                                        textOf(key, head, body, dictionary));
                            } else if (head.status() == 200
                                    && body.equals(Origin.body(key, number(body)))) {
                                puts.served(operation, number(body));
                            } else if (head.status() < 500
                                    && !(key.isUpload() && head.status() == 404)) {
                                world.violated(
                                        "IntactBodies",
                                        "n" + node + " sends " + head + body + " for " + key);
                            } else if (head.status() == 404
                                    && !upload(key).mayBeGone(confirmed)
                                    && !simulation.hasDiscarded(node, key)) {
                                world.violated(
                                        "UploadsStay", "n" + node + " answers 404 for " + key);
                            }
                            String status = head.fields().first("Cache-Status");
                            simulation.count(
                                    status != null && status.contains("hit")
                                            ? "hits"
                                            : "other reads");

                            if (status != null && status.contains("detail=checked")) {
                                simulation.count("hits forwarded for a check");
                            }
                            then.accept(head);
                        });
        if (exchange != null && !simulation.isCalm() && random.chance(30)) {
            world.after(
                    random.between(1, 1_000 * plan.originMillis()) * World.MICRO, exchange::leave);
        }
    }

    /** Returns the current text of an asset whose URL has the same pattern as the given one. */
    private String anyVersionLike(Key key) {
        Key other = simulation.origin().page(key.number() % 2 + 2 * random.nextInt(plan.pages() / 2));
        return Origin.body(other, simulation.origin().version(other));
    }

    /** Returns the origin's text for a page, or for any copy of an asset. */
    private String textOf(Key key, ResponseHead head, String body, String dictionary) {
        if (!key.isAsset()) {
            return body;
        }
        simulation.count("assets as " + Assets.coding(head));
        try {
            return Assets.decode(key, head, body, dictionary);
        } catch (IOException damaged) {
            world.violated("IntactBodies", "a copy of " + key + " cannot be decoded: " + damaged);
            return body;
        }
    }

    private String decoded(ResponseHead head, String body) {
        if (!head.fields().contains("Content-Encoding")) {
            return body;
        }
        simulation.count("compressed films");
        try (var gzip =
                new GZIPInputStream(
                        new ByteArrayInputStream(body.getBytes(StandardCharsets.ISO_8859_1)))) {
            return new String(gzip.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException damaged) {
            world.violated("IntactBodies", "a compressed film cannot be decoded: " + damaged);
            return body;
        }
    }

    // ---- Publishers.

    /**
     * Lets every node fetch or validate a page, and purges it while the responses are on their way.
     */
    private void raceWithFills(Key key) {
        boolean isSoft = random.chance(650);
        int node = anyNode();
        purge(
                node,
                new Purge(Purge.Target.KEYS, List.of(key.url()), isSoft),
                _ -> {
                    Origin origin = simulation.origin();
                    origin.hold(key.number());
                    origin.setDown(isSoft && !simulation.isCalm() && random.chance(400));
                    probe(key);
                    world.after(
                            (plan.originMillis() + 30) * World.MILLI,
                            () -> {
                                String tag =
                                        isSoft && !origin.isDown()
                                                ? Origin.passingTag(origin.version(key))
                                                : key.tag();
                                origin.hold(-1);
                                origin.setDown(false);
                                purge(
                                        node,
                                        new Purge(Purge.Target.TAGS, List.of(tag), false),
                                        _ -> probe(key));
                            });
                });
    }

    private Purge anyPurge() {
        Key key = anyPage();
        String url = key.url();
        boolean isSoft = random.chance(250);
        int draw = random.nextInt(100);
        if (draw < 45) {
            return new Purge(Purge.Target.KEYS, List.of(url), isSoft);
        } else if (draw < 85) {
            return new Purge(
                    Purge.Target.TAGS,
                    List.of(
                            draw < 65
                                    ? key.tag()
                                    : Origin.passingTag(simulation.origin().version(key))),
                    isSoft);
        } else if (draw < 97) {
            return new Purge(
                    Purge.Target.PREFIX, List.of(url.substring(0, url.length() - 1)), isSoft);
        }
        return new Purge(Purge.Target.ALL, List.of(), isSoft);
    }

    /** Changes the origin and purges; calls back with the status. */
    void purge(int node, Purge purge, IntConsumer then) {
        PurgeRule.Order order = purges.begin(purge, simulation.origin());
        List<Integer> removals = new ArrayList<>();
        if (purge.target() == Purge.Target.ALL && !purge.isSoft()) {
            for (int upload = 0; upload < plan.uploads(); upload++) {
                removals.add(puts.put(new Key(upload, true), History.ABSENT));
            }
        }
        send(
                node,
                authorized("POST", "/purge"),
                json(purge),
                (head, body, _) -> {
                    if (head.status() == 200 || head.status() == 202) {
                        order.index = number(body);
                    } else if (head.status() != 503) {
                        world.violated("ValidPurges", json(purge) + " gets " + body);
                    }
                    follow(head.status(), body, order, removals);
                    then.accept(head.status());
                });
    }

    /** Records a confirmed purge, or polls a random node later if the purge is still pending. */
    private void follow(int status, String body, PurgeRule.Order order, List<Integer> removals) {
        Purge purge = order.purge;
        if (status == 200 || status == 202) {
            Set<Integer> pending = PendingNodes.in(body);
            for (int node = 1; node <= simulation.maxId(); node++) {
                if (!pending.contains(simulation.memberId(node))) {
                    order.confirmedNanos.putIfAbsent(node, world.nowNanos());
                }
            }
        }
        if (status == 200) {
            removals.forEach(puts::done);
            simulation.count("confirmed purges");
            simulation.confirmed(order.index);
            probe(
                    purge.target() == Purge.Target.KEYS
                            ? Key.ofPage(purge.names().getFirst())
                            : anyPage());
        } else if (status == 202 && !simulation.isCalm() && random.chance(600)) {
            world.after(
                    random.between(1, plan.leaseMillis()) * World.MILLI,
                    () ->
                            send(
                                    anyNode(),
                                    authorized("GET", "/purge/" + order.index),
                                    "",
                                    (head, next, _) ->
                                            follow(head.status(), next, order, removals)));
        }
    }

    private static String json(Purge purge) {
        String target =
                switch (purge.target()) {
                    case KEYS -> "\"keys\":[\"" + purge.names().getFirst() + "\"]";
                    case TAGS -> "\"tags\":[\"" + purge.names().getFirst() + "\"]";
                    case PREFIX -> "\"prefix\":\"" + purge.names().getFirst() + "\"";
                    case ALL -> "\"all\":true";
                };
        return "{" + target + ",\"soft\":" + purge.isSoft() + "}";
    }

    // ---- Writers.

    private void write() {
        Key key = anyUpload();
        for (int i = 0; i < 3; i++) {
            readWithin(plan.leaseMillis(), anyNode(), key);
        }
        if (key.equals(KEPT) || random.chance(600)) {
            put(anyNode(), key, _ -> {});
            return;
        }
        int operation = puts.put(key, History.ABSENT);
        SimExchange sent =
                send(
                        anyNode(),
                        authorized("DELETE", key.path()),
                        "",
                        (head, _, _) -> {
                            if (head.status() == 204 || head.status() == 404) {
                                upload(key).deleteConfirmed();
                                written(operation, key);
                            }
                        });
        if (sent != null) {
            upload(key).deleteSent();
        }
    }

    /** Stores new content; calls back with the status. */
    void put(int node, Key key, IntConsumer then) {
        UploadsStay.Put put = upload(key).beginPut();
        int content = puts.nextContent();
        int operation = puts.put(key, content);
        send(
                node,
                authorized("PUT", key.path()),
                Origin.body(key, content),
                (head, _, _) -> {
                    if (head.status() == 201 || head.status() == 204) {
                        upload(key).putConfirmed(put);
                        written(operation, key);
                    }
                    then.accept(head.status());
                });
    }

    /**
     * Repeats the PUT of {@link #KEPT} if the upload may have been lost legitimately, for example
     * to a delayed purge.
     */
    void putAgainIfExcused(int node) {
        UploadsStay kept = upload(KEPT);
        if (kept.mayBeGone(kept.lastConfirmed())) {
            put(node, KEPT, _ -> {});
        }
    }

    private UploadsStay upload(Key key) {
        return uploads.computeIfAbsent(key, _ -> new UploadsStay(simulation::losses));
    }

    private void written(int operation, Key key) {
        simulation.count("confirmed writes");
        puts.done(operation);
        probe(key);
    }

    /** Checks the history of all uploads. */
    void checkUploads() {
        LinearizabilityChecker.Result result =
                puts.check(new LinearizabilityChecker(), plan.uploads());
        if (result == LinearizabilityChecker.Result.NOT_LINEARIZABLE) {
            throw new Violation(
                    "PutRule", "no order of the writes explains the uploads that were read");
        }
        simulation.count(
                result == LinearizabilityChecker.Result.LINEARIZABLE ? "decided" : "undecided");
    }

    // ---- Requests.

    private static RequestHead authorized(String method, String path) {
        return new RequestHead(
                method,
                "https",
                Key.HOST,
                path,
                Fields.of("Authorization", "Bearer " + SimEdge.TOKEN));
    }

    /** Sends a request. There is no callback if the node is down or the response is aborted. */
    @Nullable SimExchange send(int node, RequestHead request, String content, Callback callback) {
        SimEdge edge = simulation.edge(node);
        if (edge == null) {
            return null;
        }
        long startNanos = world.nowNanos();
        return edge.accept(
                request,
                content,
                new SimExchange.Receiver() {
                    private @Nullable ResponseHead head;
                    private long causeIndex;

                    @Override
                    public void head(ResponseHead received) {
                        head = received;
                        causeIndex = edge.causeIndex();
                    }

                    @Override
                    public void end(@Nullable String body, Fields trailers) {
                        ResponseHead received = head;
                        if (received == null || body == null) {
                            return;
                        }
                        world.note(received.status() * 31L + body.hashCode());
                        if (world.isTraced()) {
                            world.trace(
                                    "n%d %s %s %s from %.6f: %d %.60s [%s] %s"
                                            .formatted(
                                                    node,
                                                    request.method(),
                                                    request.target(),
                                                    content,
                                                    startNanos / 1e9,
                                                    received.status(),
                                                    body.strip(),
                                                    received.fields().first(Origin.VERSION),
                                                    received.fields().first("Cache-Status")));
                        }
                        // Run the callback outside the edge, which would otherwise catch a failed
                        // assertion.
                        world.after(0, () -> callback.responded(received, body, causeIndex));
                    }
                });
    }
}
