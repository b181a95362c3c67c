package io.neurocache.edge.store.compression;

import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.CompressedCopies.Stage;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.compression.CopyWriter.NewCopy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which compressed copies a response gets, and makes them. Each method is a {@link
 * CopyWriter.Change}.
 *
 * <p>This class is thread-safe, and its methods block.
 */
final class TextCopies {
    /** The highest ratio of a delta's size to that of the whole file at which it is still used. */
    private static final double MAX_DELTA_RATIO = 0.8;

    /** A smaller delta cannot shrink by enough packets to justify the slow work. */
    private static final int MIN_IMPROVED_DELTA_BYTES = 8 << 10;

    private final CopyWriter writer;
    private final Dictionaries dictionaries;
    private final FinishedWork quickWork;
    private final FinishedWork slowWork;
    private final EdgeCounters counters;

    TextCopies(
            CopyWriter writer,
            Dictionaries dictionaries,
            FinishedWork quickWork,
            FinishedWork slowWork,
            EdgeCounters counters) {
        this.writer = writer;
        this.dictionaries = dictionaries;
        this.quickWork = quickWork;
        this.slowWork = slowWork;
        this.counters = counters;
    }

    /** Adds the first copies of a small response. An origin's gzip serves as the gzip copy. */
    boolean addQuick(ObjectRef object) throws IOException {
        Content content = Content.of(object);
        if (content == null) {
            return false;
        }
        List<NewCopy> copies = new ArrayList<>();
        Stage stage = Stage.DONE;
        if (Encoders.hasBrotli()) {
            byte[] best = slowWork.find(content.name());
            byte[] brotli = best == null ? brotli(content, quickWork, Encoders.QUICK) : best;
            if (brotli.length == 0) {
                return false;
            }
            if (best == null
                    && Encoders.hasMemoryFor(content.length())
                    && CompressionRules.deservesBestBrotli(
                            object.cacheKey(), object.head().response())) {
                stage = Stage.QUICK;
            }
            copies.add(new NewCopy(ContentCoding.BROTLI, brotli));
        }
        if (!object.head().needsDecoding()) {
            copies.add(new NewCopy(ContentCoding.GZIP, gzip(content)));
        }
        if (Encoders.hasBrotli()) {
            long wholeLength = Math.min(object.bodyLength(), copies.getFirst().bytes().length);
            copies.addAll(dictionaries.addVersion(content, wholeLength));
        }
        List<NewCopy> useful = useful(object, copies);
        boolean isWritten = writer.write(object, stage, useful);
        if (isWritten && !useful.isEmpty()) {
            counters.compressed.increment();
        }
        return isWritten;
    }

    /** Adds the only copy of a slice or a large body. */
    boolean addGzip(ObjectRef object) throws IOException {
        boolean isWritten = !object.head().needsDecoding() && writer.writeGzip(object);
        if (isWritten) {
            counters.compressed.increment();
        }
        return isWritten;
    }

    /** Replaces the quick Brotli copy and the latest delta with the smallest possible ones. */
    boolean addBest(ObjectRef object) throws IOException {
        Content content = Encoders.hasBrotli() ? Content.of(object) : null;
        if (content == null || !Encoders.hasMemoryFor(content.length())) {
            return false;
        }
        byte[] best = brotli(content, slowWork, Encoders.BEST);
        if (best.length == 0 || best.length >= object.smallestWholeLength()) {
            return false;
        }
        List<NewCopy> copies = CopyWriter.copiesOf(object);
        copies.removeIf(copy -> copy.coding() == ContentCoding.BROTLI);
        copies.addFirst(new NewCopy(ContentCoding.BROTLI, best));
        improveLatestDelta(content, copies);
        return writer.write(object, Stage.DONE, useful(object, copies));
    }

    /** Recompresses the delta from the previous version, which most returning browsers have. */
    private void improveLatestDelta(Content content, List<NewCopy> copies) {
        NewCopy quick =
                copies.stream()
                        .filter(copy -> copy.coding() == ContentCoding.DICTIONARY)
                        .findFirst()
                        .orElse(null);
        if (quick != null && quick.bytes().length >= MIN_IMPROVED_DELTA_BYTES) {
            NewCopy best =
                    dictionaries.delta(content, quick.dictionary(), Encoders.BEST_FOR_DELTAS);
            if (best != null
                    && best.bytes().length > 0
                    && best.bytes().length < quick.bytes().length) {
                copies.set(copies.indexOf(quick), best);
            }
        }
    }

    /**
     * Adds a delta that was made for a waiting request, unless the content has changed since.
     *
     * @param source the content from which the delta was made
     */
    boolean addDelta(ObjectRef object, Content source, NewCopy delta) throws IOException {
        Content content = Content.of(object);
        if (content == null || !content.name().equals(source.name())) {
            return true;
        }
        List<NewCopy> copies = CopyWriter.copiesOf(object);
        copies.add(delta);
        return writer.write(object, object.head().stage(), useful(object, copies));
    }

    /** Returns whether a delta is enough of an improvement on the smallest whole copy. */
    static boolean isUseful(byte[] delta, long wholeLength) {
        return delta.length > 0 && delta.length <= wholeLength * MAX_DELTA_RATIO;
    }

    /** Returns the copies that are worth their space. The deltas must come last. */
    private static List<NewCopy> useful(ObjectRef object, List<NewCopy> copies) {
        List<NewCopy> kept = new ArrayList<>();
        long smallest = object.bodyLength();
        for (NewCopy copy : copies) {
            int length = copy.bytes().length;
            boolean isDelta = copy.coding() == ContentCoding.DICTIONARY;
            boolean isSmaller =
                    isDelta
                            ? isUseful(copy.bytes(), smallest)
                            : length > 0 && length < object.bodyLength();
            if (isSmaller && kept.size() < CompressedCopies.MAX_COPIES) {
                kept.add(copy);
                smallest = isDelta ? smallest : Math.min(smallest, length);
            }
        }
        return kept;
    }

    private byte[] brotli(Content content, FinishedWork finished, int quality) throws IOException {
        return finished.get(
                content.name(),
                () -> {
                    var output = new ByteArrayOutputStream();
                    return encode(content, Encoders.brotli(output, quality), output);
                });
    }

    private byte[] gzip(Content content) throws IOException {
        return quickWork.get(
                content.name() + " gzip",
                () -> {
                    var output = new ByteArrayOutputStream();
                    return encode(content, Encoders.gzip(output), output);
                });
    }

    private byte[] encode(Content content, OutputStream encoder, ByteArrayOutputStream output)
            throws IOException {
        try (encoder) {
            content.copyTo(writer.whileOpen(encoder));
        }
        return output.size() > content.length() * CopyWriter.MAX_RATIO
                ? FinishedWork.NOTHING
                : output.toByteArray();
    }
}
