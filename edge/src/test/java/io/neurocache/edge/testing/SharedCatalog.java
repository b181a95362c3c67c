package io.neurocache.edge.testing;

import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** A catalog that the nodes of a test share. Each PUT adds an entry. This class is thread-safe. */
public final class SharedCatalog {
    private record Entry(long size, Set<Integer> holders, long putIndex, long version) {}

    private final Map<String, Entry> entries = new ConcurrentSkipListMap<>();
    private final List<Cluster> clusters = new ArrayList<>();

    /** Returns the catalog as one member sees it. */
    public ObjectCatalog of(int member, Cluster cluster) {
        synchronized (clusters) {
            clusters.add(cluster);
        }
        return new ObjectCatalog() {
            @Override
            public void locate(List<String> keys, Consumer<List<Known>> answer) {
                List<Known> found = new ArrayList<>();
                for (String key : keys) {
                    Entry entry = entries.get(key);
                    if (entry != null) {
                        List<Integer> holders = List.copyOf(entry.holders());

                        found.add(
                                new Known(
                                        key,
                                        entry.size(),
                                        holders,
                                        entry.putIndex(),
                                        entry.version(),
                                        false));
                    }
                }
                answer.accept(found);
            }

            // Lists nothing, so that no repair moves the copies that a test has placed.
            @Override
            public void list(String after, Consumer<List<Known>> callback) {
                callback.accept(List.of());
            }

            @Override
            public void supersede(
                    Held held,
                    long version,
                    List<Integer> others,
                    Consumer<Cluster.Outcome> answer) {
                if (cluster instanceof FakeCluster fake && fake.rejectsPurges()) {
                    cluster.purge(Purges.key(held.key()), answer);
                    return;
                }
                Set<Integer> holders = new TreeSet<>(others);
                holders.add(member);
                long index = cluster.appliedIndex() + 1;
                entries.put(held.key(), new Entry(held.size(), holders, index, version));
                List<Cluster> all;
                synchronized (clusters) {
                    all = List.copyOf(clusters);
                }
                all.stream()
                        .filter(other -> !other.equals(cluster))
                        .forEach(other -> other.purge(Purges.key(held.key()), _ -> {}));
                cluster.purge(Purges.key(held.key()), answer);
            }
        };
    }
}
