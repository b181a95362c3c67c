package io.neurocache.predict.replay;

import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.model.WeightSchedule;
import io.neurocache.predict.replay.OutageReplay.Result;
import io.neurocache.predict.replay.OutageReplay.Weights;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares the learned policy with the weights of an agent, without them, and fixed policies, on
 * the newest quarter of a record. Costs are those of {@link OutageReplay.Result#cost}.
 *
 * @param saved share of the learned policy's cost that the agent saves
 * @param worstSaved the same for the worst seed
 * @param rows one per policy, the agent's first
 */
public record OutageComparison(double saved, double worstSaved, List<Row> rows) {
    /** The columns of {@link #table}. */
    static final List<String> HEADER = List.of("policy", "failed", "fetched", "cost");

    /** What an agent has to save to become active. */
    private static final double MIN_SAVED = .02;

    /** How often the learned policy is replayed, each time with other random choices. */
    private static final int SEEDS = 3;

    private static final List<PolicyKind> RULES =
            List.of(PolicyKind.S3FIFO, PolicyKind.GDSF, PolicyKind.LRU);

    /**
     * The result of a policy.
     *
     * @param failures requests that failed
     * @param misses other misses
     * @param cost compared with the learned policy's
     */
    public record Row(String policy, long failures, long misses, double cost) {}

    public OutageComparison {
        rows = List.copyOf(rows);
    }

    /** Replays the whole record, which takes some seconds per million requests. */
    public static OutageComparison of(
            OutageReplay replay, WeightSchedule schedule, long slabBytes) {
        Weights weights = (site, slot) -> schedule.weight(replay.sites().get(site), slot);
        Sum with = new Sum(replay);
        Sum without = new Sum(replay);
        double worst = 1;
        for (int seed = 1; seed <= SEEDS; seed++) {
            double saving = with.add(PolicyKind.LEARNED, slabBytes, weights, seed);
            double cost = without.add(PolicyKind.LEARNED, slabBytes, Weights.NONE, seed);
            worst = Math.min(worst, 1 - saving / Math.max(1, cost));
        }
        double unit = Math.max(1, without.cost) / SEEDS;
        List<Row> rows = new ArrayList<>();
        rows.add(with.row("ppo", SEEDS, unit));
        rows.add(without.row(PolicyKind.LEARNED.label(), SEEDS, unit));
        for (PolicyKind rule : RULES) {
            Sum sum = new Sum(replay);
            sum.add(rule, slabBytes, Weights.NONE, 1);
            rows.add(sum.row(rule.label(), 1, unit));
        }
        return new OutageComparison(1 - with.cost / Math.max(1, without.cost), worst, rows);
    }

    /** Adds up replays of one policy. */
    private static final class Sum {
        private final OutageReplay replay;
        private final int from;
        private long failures;
        private long misses;
        private double cost;

        Sum(OutageReplay replay) {
            this.replay = replay;
            this.from = trainingSlots(replay);
        }

        /** Returns the cost of this replay. */
        double add(PolicyKind kind, long slabBytes, Weights weights, long seed) {
            Result result = replay.run(kind, slabBytes, weights, 0, replay.slots(), seed);
            for (int slot = from; slot < replay.slots(); slot++) {
                failures += result.failures()[slot];
                misses += result.misses()[slot];
            }
            cost += result.costFrom(from);
            return result.costFrom(from);
        }

        Row row(String policy, int replays, double unit) {
            return new Row(policy, failures / replays, misses / replays, cost / replays / unit);
        }
    }

    /** Returns the number of half hours that an agent may learn from. */
    public static int trainingSlots(OutageReplay replay) {
        return replay.slots() * 3 / 4;
    }

    /** Returns whether the agent is clearly better than all others. */
    public boolean isWinning() {
        return saved >= MIN_SAVED
                && worstSaved > 0
                && rows.stream().allMatch(row -> row.cost >= rows.getFirst().cost);
    }

    /** Returns the rows as text. */
    List<List<String>> table() {
        return rows.stream()
                .map(row ->
                        List.of(
                                row.policy,
                                Long.toString(row.failures),
                                Long.toString(row.misses),
                                String.format(Locale.ROOT, "%.3f", row.cost)))
                .toList();
    }
}
