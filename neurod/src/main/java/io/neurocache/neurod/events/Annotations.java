package io.neurocache.neurod.events;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Notes of operators, such as deployments, from all nodes. Kept for seven days. */
public final class Annotations {
    /** The maximum number. */
    public static final int MAX = 1_000;

    /** The maximum length of a text. */
    public static final int MAX_CHARS = 200;

    private static final long KEPT_MILLIS = Duration.ofDays(7).toMillis();

    /** A note, with its time and the node that received it. */
    public record Annotation(@JsonProperty("t") long millis, int node, String text) {
        static final Comparator<Annotation> ORDER =
                Comparator.comparingLong(Annotation::millis)
                        .thenComparingInt(Annotation::node)
                        .thenComparing(Annotation::text);
    }

    private final NavigableSet<Annotation> all = new TreeSet<>(Annotation.ORDER);

    public Annotations() {}

    /** Adds one, unless it is known. Above the limit, the oldest is dropped. */
    synchronized void add(long millis, int node, String text) {
        all.add(new Annotation(millis, node, text));
        while (all.size() > MAX || all.first().millis < all.last().millis - KEPT_MILLIS) {
            all.removeFirst();
        }
    }

    /** Returns whether the limit is reached. */
    synchronized boolean isFull(long nowMillis) {
        return all.size() >= MAX && all.first().millis >= nowMillis - KEPT_MILLIS;
    }

    /** Returns those of a period, the oldest first. */
    public synchronized List<Annotation> between(long fromMillis, long toMillis) {
        return all.stream()
                .filter(each -> each.millis >= fromMillis && each.millis <= toMillis)
                .toList();
    }

    public synchronized void write(DataOutputStream out) throws IOException {
        out.writeInt(all.size());
        for (Annotation each : all) {
            out.writeLong(each.millis);
            out.writeInt(each.node);
            out.writeUTF(each.text);
        }
    }

    /** Adds those of a file. */
    public void read(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > MAX) {
            throw new IOException("too many annotations: " + count);
        }
        for (int i = 0; i < count; i++) {
            add(in.readLong(), in.readInt(), in.readUTF());
        }
    }
}
