package io.neurocache.edge.reporting;

import io.neurocache.base.Check;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.ObjectCatalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A catalog that a test controls, as one edge sees it. It accepts reports, rejects them or delays
 * its replies. Confined to the test's thread.
 */
final class FakeCatalog implements ObjectCatalog {
    static final int SELF = 1;
    static final int OTHER = 2;

    private final NavigableMap<String, Content> objects = new TreeMap<>();
    private final Map<String, NavigableSet<Integer>> holders = new HashMap<>();
    private final Map<String, Long> uses = new HashMap<>();
    private final List<Runnable> held = new ArrayList<>();
    private Manner manner = Manner.TAKES;
    private int placeCalls;
    private int lists;
    private long seenIndex;
    private int located;
    private @Nullable Consumer<Boolean> lastAnswer;
    private int awaitedCall;

    enum Manner {
        TAKES,
        REFUSES,
        /** Delays the reply until the test releases it. */
        HOLDS
    }

    void from(Manner next) {
        manner = next;
    }

    /** Executes the delayed calls in order. */
    void goOn() {
        manner = Manner.TAKES;
        List<Runnable> all = List.copyOf(held);
        held.clear();
        all.forEach(Runnable::run);
    }

    /** Drops the delayed calls, which then get no reply. */
    void lose() {
        held.clear();
        awaitedCall = 0;
        manner = Manner.TAKES;
    }

    /** The edge restarts. What it sent before may still be executed. */
    void reconnect() {
        awaitedCall = 0;
    }

    /** Adds an entry from another edge or from an earlier run of this one. */
    void know(String key, Content content, int... members) {
        objects.put(key, content);
        NavigableSet<Integer> at = new TreeSet<>();
        for (int member : members) {
            at.add(member);
        }
        holders.put(key, at);
    }

    /** Returns the objects listed for this edge. */
    Map<String, Content> here() {
        Map<String, Content> here = new HashMap<>(objects);
        here.keySet().removeIf(key -> !isAt(key, SELF));
        return here;
    }

    boolean isAt(String key, int member) {
        return holders.getOrDefault(key, new TreeSet<>()).contains(member);
    }

    Map<String, Long> uses() {
        return uses;
    }

    int placeCalls() {
        return placeCalls;
    }

    /** Returns the index of the last report. */
    long seenIndex() {
        return seenIndex;
    }

    int lists() {
        return lists;
    }

    int located() {
        return located;
    }

    /** Returns the callback of the last {@link #place}, to be called again. */
    Consumer<Boolean> lastAnswer() {
        Consumer<Boolean> answer = lastAnswer;
        if (answer == null) {
            throw new AssertionError("nothing was reported");
        }
        return answer;
    }

    @Override
    public void locate(List<String> keys, Consumer<List<Known>> answer) {
        Check.argument(keys.size() <= MAX_BATCH, "too many keys", keys.size());
        located++;
        answer.accept(keys.stream().filter(objects::containsKey).map(this::known).toList());
    }

    @Override
    public void list(String after, int limit, Consumer<List<Known>> answer) {
        Check.argument(limit >= 1 && limit <= MAX_BATCH, "limit", limit);
        lists++;
        answer.accept(
                objects.tailMap(after, false).keySet().stream()
                        .limit(limit)
                        .map(this::known)
                        .toList());
    }

    private Known known(String key) {
        NavigableSet<Integer> at = holders.getOrDefault(key, new TreeSet<>());
        return new Known(
                key,
                Objects.requireNonNull(objects.get(key)),
                List.copyOf(at),
                at.contains(SELF),
                0,
                0);
    }

    @Override
    public void place(
            long seenIndex, List<Held> placed, List<String> removed, Consumer<Boolean> answer) {
        this.seenIndex = seenIndex;
        Check.argument(placed.size() + removed.size() >= 1, "an empty batch");
        Check.argument(placed.size() <= MAX_BATCH, "too much placed", placed.size());
        Check.argument(removed.size() <= MAX_BATCH, "too much removed", removed.size());
        Check.argument(
                new HashSet<>(removed).removeAll(placed.stream().map(Held::key).toList()) == false,
                "a key is placed and removed");
        Check.state(awaitedCall == 0, "two batches at a time");
        placeCalls++;
        lastAnswer = answer;
        int call = placeCalls;
        awaitedCall = call;
        answer(
                () -> {
                    placed.forEach(this::place);
                    removed.forEach(this::remove);
                },
                isTaken -> {
                    if (awaitedCall == call) {
                        awaitedCall = 0;
                    }
                    answer.accept(isTaken);
                });
    }

    private void place(Held held) {
        Content before = objects.put(held.key(), held.content());
        NavigableSet<Integer> at = holders.computeIfAbsent(held.key(), _ -> new TreeSet<>());
        if (before != null && !before.digest().equals(held.content().digest())) {
            at.clear();
        }
        at.add(SELF);
    }

    /** Removes this edge from an object's holders. */
    void remove(String key) {
        NavigableSet<Integer> at = holders.getOrDefault(key, new TreeSet<>());
        at.remove(SELF);
        if (at.isEmpty()) {
            holders.remove(key);
            objects.remove(key);
        }
    }

    @Override
    public void supersede(
            Held held, long version, List<Integer> others, Consumer<Cluster.Outcome> answer) {
        throw new AssertionError("the reporter must not call supersede");
    }

    @Override
    public void touch(List<Use> told, Consumer<Boolean> answer) {
        Check.argument(told.size() <= MAX_BATCH, "too many uses", told.size());
        answer(() -> told.forEach(use -> uses.merge(use.key(), use.times(), Long::sum)), answer);
    }

    private void answer(Runnable deed, Consumer<Boolean> answer) {
        switch (manner) {
            case TAKES -> {
                deed.run();
                answer.accept(true);
            }
            case REFUSES -> answer.accept(false);
            case HOLDS ->
                    held.add(() -> {
                        deed.run();
                        answer.accept(true);
                    });
        }
    }
}
