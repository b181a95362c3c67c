package io.neurocache.neurod.events.journal;

import io.neurocache.edge.exchange.Exchange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Streams events to a client as they happen. */
final class LiveReader extends EventReader {
    private static final long PING_NANOS = 15_000_000_000L;
    private static final int MAX_BATCH = 500;

    private final EventQuery query;
    private final Supplier<Event> snapshot;
    private Journal.@Nullable Cursor cursor;
    private long sentNanos;

    LiveReader(
            Exchange exchange,
            BooleanSupplier isAllowed,
            EventQuery query,
            Supplier<Event> snapshot,
            long nowNanos) {
        super(exchange, isAllowed);
        this.query = query;
        this.snapshot = snapshot;
        this.sentNanos = nowNanos;
    }

    @Override
    boolean isComplete() {
        return false;
    }

    @Override
    boolean fill(Journal journal, long nowNanos, StringBuilder out) throws IOException {
        Journal.Cursor at = cursor;
        if (at == null) {
            at = begin(journal, out);
        } else if (journal.isExpired(at)) {
            at = skip(journal, at, out);
        }
        cursor = at;
        List<Line> lines = new ArrayList<>();
        boolean hasMore =
                journal.read(
                        at,
                        CHUNK_BYTES,
                        line -> {
                            if (lines.size() == MAX_BATCH) {
                                return false;
                            }
                            if (query.wants(line)) {
                                lines.add(line);
                            }
                            return true;
                        });
        write(lines, out);
        if (!out.isEmpty()) {
            sentNanos = nowNanos;
        } else if (nowNanos - sentNanos >= PING_NANOS) {
            sentNanos = nowNanos;
            out.append(":\n\n");
        }
        return hasMore || lines.size() >= MAX_BATCH;
    }

    private Journal.Cursor begin(Journal journal, StringBuilder out) throws IOException {
        long after = query.after();
        if (after != EventQuery.NOTHING
                && after >= journal.oldest() - 1
                && after <= journal.newest()) {
            return journal.cursor(after + 1);
        }
        if (after != EventQuery.NOTHING) {
            String reason = after > journal.newest() ? "future" : "expired";
            notice(out, EventQuery.NOTHING, new EventBody.Reset(reason));
        }
        return snapshot(journal, out);
    }

    /** Reports the events that were deleted before this client could read them. */
    private Journal.Cursor skip(Journal journal, Journal.Cursor at, StringBuilder out)
            throws IOException {
        long to = journal.newest();
        notice(out, to, new EventBody.Gap(at.id(), to, to + 1 - at.id()));
        return snapshot(journal, out);
    }

    private void notice(StringBuilder out, long id, EventBody body) {
        Event now = snapshot.get();
        event(out, body.type(), id, new Event(now.millis(), now.node(), 0, body).data());
    }

    private Journal.Cursor snapshot(Journal journal, StringBuilder out) throws IOException {
        event(out, "snapshot", journal.newest(), snapshot.get().data());
        return journal.cursor(journal.newest() + 1);
    }

    private void write(List<Line> lines, StringBuilder out) {
        if (lines.size() > 1 && query.isBatched()) {
            StringBuilder data = new StringBuilder("[");
            for (Line line : lines) {
                data.append(data.length() > 1 ? "," : "").append(line.text());
            }
            event(out, "batch", lines.getLast().id(), data.append(']').toString());
            return;
        }
        for (Line line : lines) {
            event(out, line.type(), line.id(), line.data());
        }
    }

    private static void event(StringBuilder out, String type, long id, String data) {
        out.append("event: ").append(type).append('\n');
        if (id != EventQuery.NOTHING) {
            out.append("id: ").append(id).append('\n');
        }
        out.append("data: ").append(data).append("\n\n");
    }
}
