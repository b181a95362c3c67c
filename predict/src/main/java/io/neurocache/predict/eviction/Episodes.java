package io.neurocache.predict.eviction;

import io.neurocache.base.HashIndex;
import io.neurocache.base.OffHeapTable;
import io.neurocache.predict.agent.Agent;
import io.neurocache.predict.agent.Batch;
import io.neurocache.predict.agent.Observation;

/**
 * Remembers a sample of the eviction decisions until their outcomes are known, and then passes them
 * to the agent. An episode stays open for half an {@linkplain EvictionAge eviction age}. If one of
 * its candidates is requested during that time, evicting the candidate earns a negative reward,
 * whether or not it was really evicted.
 *
 * <p>Open episodes are kept in an off-heap ring of at most 1.4 MB, with one row for each candidate.
 * The rows that wait for the same object form a chain from the newest to the oldest.
 */
final class Episodes {
    static final int MAX_OPEN = 1_024;
    private static final int NONE = HashIndex.NONE;

    /** The half-life of a reward's discount, in eviction ages. */
    private static final float HALF_LIFE = .6f;

    /**
     * How long an episode stays open, in eviction ages. A longer horizon gains no hits on steady
     * traffic, and makes the agent slower to notice a change.
     */
    private static final float HORIZON = .5f;

    // A row holds an observation, followed by these fields. OLDER is the distance to the next row
    // in the chain, or 0 at its end. IS_INDEXED is 1 for the first row of a chain.
    private static final int REWARD = Observation.LENGTH * Float.BYTES;
    private static final int OLDER = REWARD + Float.BYTES;
    private static final int IS_INDEXED = OLDER + Integer.BYTES;
    private static final int MAX_ROWS = MAX_OPEN * Batch.CANDIDATES;

    private final OffHeapTable rows = new OffHeapTable(IS_INDEXED + Integer.BYTES);
    private final OffHeapTable startTimes = new OffHeapTable(Long.BYTES);
    private final HashIndex newestRows = new HashIndex();
    private final Agent agent;
    private final Batch batch = new Batch();

    // The numbers of rows that have ever been opened and closed.
    private long opened;
    private long closed;

    Episodes(Agent agent) {
        this.agent = agent;
    }

    /** Returns whether an episode may start. A large cache spreads them over the horizon. */
    boolean hasRoom(long now, float evictionAge) {
        return opened == closed
                || (opened - closed < MAX_ROWS
                        && (float) (now - startTime(opened - 1))
                                >= HORIZON * evictionAge / MAX_OPEN);
    }

    /** Adds a candidate. An episode consists of exactly {@link Batch#CANDIDATES} such calls. */
    void add(long hash, float[] observation, long now) {
        int row = row(opened++);
        startTimes.putLong(row / Batch.CANDIDATES, 0, now);
        rows.putFloats(row, observation);
        rows.putInt(row, REWARD, 0);
        int older = newestRows.find(hash);
        if (older == NONE) {
            newestRows.put(hash, row);
        } else {
            newestRows.move(older, row);
            rows.putInt(older, IS_INDEXED, 0);
        }
        rows.putInt(row, OLDER, older == NONE ? 0 : row(row - older));
        rows.putInt(row, IS_INDEXED, 1);
    }

    /** Closes the episodes that are due, and records a request in those that remain open. */
    void request(long hash, long now, float evictionAge) {
        // The eviction age can drop suddenly, so the work for a single request is limited.
        if (closed < opened && (float) (now - startTime(closed)) > HORIZON * evictionAge) {
            closeOldest();
        }
        int newest = newestRows.find(hash);
        if (newest == NONE) {
            return;
        }
        unindex(newest);
        long position = closed + row(newest - closed);
        int distance;
        do {
            int row = row(position);
            float delay = (float) (now - startTime(position)) / evictionAge;
            rows.putInt(row, REWARD, Float.floatToRawIntBits(-FastLog.exp2(-delay / HALF_LIFE)));
            distance = rows.getInt(row, OLDER);
            position -= distance;
        } while (distance > 0 && position >= closed);
    }

    private void closeOldest() {
        for (int i = 0; i < Batch.CANDIDATES; i++, closed++) {
            int row = row(closed);
            float[] observation = batch.observations[row % Batch.ROWS];
            rows.getFloats(row, observation);
            batch.rewards[row % Batch.ROWS] =
                    Float.intBitsToFloat(rows.getInt(row, REWARD)) * observation[Observation.COST];
            if (rows.getInt(row, IS_INDEXED) == 1) {
                unindex(row);
            }
        }
        if (closed % Batch.ROWS == 0) {
            agent.learn(batch);
        }
    }

    private void unindex(int row) {
        newestRows.remove(row);
        rows.putInt(row, IS_INDEXED, 0);
    }

    private long startTime(long position) {
        return startTimes.getLong(row(position) / Batch.CANDIDATES, 0);
    }

    private static int row(long position) {
        return (int) position & (MAX_ROWS - 1);
    }
}
