package io.neurocache.neurod.prediction.eviction;

import io.neurocache.edge.model.config.BusyHours;
import io.neurocache.predict.eviction.GroupWeights;
import java.time.Clock;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets objects weigh more at times of day when their origins are busy, by the {@link BusyHours} of
 * the configuration. Confined to the thread of the policy.
 */
final class OriginWeights {
    /**
     * The weight near busy hours. Replays with windows in which a miss costs 20 to 50 times as much
     * were best with this.
     */
    private static final float BUSY = 32;

    private final GroupWeights weights;
    private final Clock clock;

    /** By number of the group, from 1 on. */
    private final List<BusyHours> groups = new ArrayList<>();

    /** When the weights were last set, in minutes since the epoch. */
    private long minute = -1;

    OriginWeights(GroupWeights weights, Clock clock) {
        this.weights = weights;
        this.clock = clock;
    }

    /**
     * Returns the group of an object, and updates all weights if the minute has changed. Hours that
     * are added after {@link GroupWeights#MAX_GROUP} others have no effect.
     */
    int group(@Nullable BusyHours hours) {
        int group = hours == null ? GroupWeights.NONE : number(hours);
        if (!groups.isEmpty()) {
            update();
        }
        return group;
    }

    private int number(BusyHours group) {
        if (!groups.contains(group) && groups.size() < GroupWeights.MAX_GROUP) {
            groups.add(group);
            minute = -1;
        }
        return groups.indexOf(group) + 1;
    }

    private void update() {
        long now = clock.millis() / 60_000;
        if (now != minute) {
            minute = now;
            LocalTime time = LocalTime.now(clock);

            for (int i = 0; i < groups.size(); i++) {
                weights.set(i + 1, groups.get(i).areNear(time) ? BUSY : 1);
            }
        }
    }
}
