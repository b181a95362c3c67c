package io.neurocache.neurod.events.journal;

import io.neurocache.edge.exchange.Exchange;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Sends past events as lines of JSON, up to the newest one at the time of the request. */
final class HistoryReader extends EventReader {
    private final EventQuery query;
    private Journal.@Nullable Cursor cursor;
    private @Nullable TailSearch search;
    private long to;
    private long left;
    private boolean isComplete;

    HistoryReader(Exchange exchange, EventQuery query) {
        super(exchange, () -> true);
        this.query = query;
        this.left = query.limit();
    }

    @Override
    boolean isComplete() {
        return isComplete;
    }

    @Override
    boolean fill(Journal journal, long nowNanos, StringBuilder out) throws IOException {
        Journal.Cursor at = cursor;
        if (at == null || journal.isExpired(at)) {
            long from = first(journal);
            if (from == EventQuery.NOTHING) {
                return true;
            }
            at = journal.cursor(query.hasState() ? journal.snapshotBefore(from) : from);
            cursor = at;
        }
        boolean hasMore =
                journal.read(
                        at,
                        CHUNK_BYTES,
                        line -> {
                            if (line.id() > to || left == 0) {
                                return false;
                            }
                            if (query.wants(line)) {
                                left--;
                                out.append(line.text()).append('\n');
                            }
                            return true;
                        });
        isComplete = !hasMore;
        return hasMore;
    }

    /** Returns the first line to send, or {@link EventQuery#NOTHING} while the search continues. */
    private long first(Journal journal) throws IOException {
        TailSearch searching = search;
        if (searching == null) {
            to = Math.min(query.to(), journal.newest());
            if (query.from() != EventQuery.NOTHING || to < journal.oldest()) {
                return Math.clamp(query.from(), journal.oldest(), journal.newest() + 1);
            }
            if (!query.isSelective()) {
                return Math.max(to + 1 - query.limit(), journal.oldest());
            }
            searching = new TailSearch(journal, query, to);
            search = searching;
        }
        return searching.advance(journal, CHUNK_BYTES);
    }
}
