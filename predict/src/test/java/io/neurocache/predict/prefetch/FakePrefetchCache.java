package io.neurocache.predict.prefetch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A cache controlled by the test. */
final class FakePrefetchCache implements PrefetchCache {
    final Set<String> held = new HashSet<>();
    final Map<String, Long> sizes = new HashMap<>();
    final List<String> touched = new ArrayList<>();
    final List<String> prefetched = new ArrayList<>();

    /** The notifications sent to observers. */
    final List<String> notifications = new ArrayList<>();

    @Override
    public boolean holds(String key) {
        return held.contains(key);
    }

    long expectedBytes(String key) {
        return sizes.getOrDefault(key, PrefetchPlanner.UNKNOWN);
    }

    @Override
    public void touch(String key) {
        touched.add(key);
    }

    @Override
    public void prefetch(String key) {
        prefetched.add(key);
    }

    @Override
    public void prefetchStarted(String key, float odds) {
        notifications.add("started " + key + " " + odds);
    }

    @Override
    public void prefetchEnded(String key, End end) {
        notifications.add("ended " + key + " " + end);
    }
}
