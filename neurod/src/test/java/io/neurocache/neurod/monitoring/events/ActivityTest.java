package io.neurocache.neurod.monitoring.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ActivityTest {
    private final AtomicLong clock = new AtomicLong();
    private final Activity activity = new Activity(clock::get);

    @Test
    void activityPostponesTheIdlePeriod() {
        assertFalse(activity.isIdle());
        clock.addAndGet(Activity.IDLE_AFTER_NANOS);
        activity.record();
        assertFalse(activity.isIdle());
        clock.addAndGet(Activity.IDLE_AFTER_NANOS - 1);
        assertFalse(activity.isIdle());
        clock.incrementAndGet();
        assertTrue(activity.isIdle());
    }

    @Test
    void onlyTheFirstActivityAfterAnIdlePeriodWakesTheListeners() {
        var wakeups = new AtomicLong();
        activity.onWake(wakeups::incrementAndGet);
        assertFalse(activity.isIdle());
        clock.addAndGet(Activity.IDLE_AFTER_NANOS);
        assertTrue(activity.isIdle());

        for (int i = 0; i < 3; i++) {
            activity.record();
            assertFalse(activity.isIdle());
            assertEquals(1, wakeups.get());
        }
    }
}
