package io.neurocache.edge.cache.response;

import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Saving;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.SelectedResponse;

/** Counts the bytes that a copy saves, compared with the body that the origin has sent. */
final class Savings {
    private Savings() {}

    /**
     * Reports what sending a response of a stored object saves. A delta is credited only with what
     * it saves beyond ordinary compression.
     */
    static void report(Exchange exchange, ObjectRef object, SelectedResponse sent) {
        ContentCoding coding = sent.head().coding();
        if (coding == ContentCoding.DICTIONARY) {
            long whole = object.smallestWholeLength();
            exchange.saved(Saving.COMPRESSION, object.bodyLength() - whole);
            exchange.saved(Saving.DELTA, whole - sent.length());
        } else if (coding != null) {
            Saving kind = coding == ContentCoding.AVIF ? Saving.IMAGE : Saving.COMPRESSION;
            exchange.saved(kind, object.bodyLength() - sent.length());
        }
    }
}
