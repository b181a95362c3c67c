package io.neurocache.edge.store.compression;

import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.Variants;
import io.neurocache.edge.store.compression.CopyWriter.NewCopy;
import io.neurocache.edge.store.compression.Versions.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses the stored versions of scripts and style sheets as compression dictionaries for other
 * versions (RFC 9842). A browser that has an earlier version then needs to download only a small
 * delta. A version that has expired, or whose file has been deleted, is as good as a fresh one.
 *
 * <p>This class is thread-safe. All methods but {@link #mayHave} block.
 */
final class Dictionaries {
    private static final Logger LOG = LoggerFactory.getLogger(Dictionaries.class);

    /** The number of earlier versions for which deltas are made before a browser asks for them. */
    private static final int PREPARED_DELTAS = 3;

    private final ResponseStore store;
    private final Variants variants;
    private final Cluster cluster;
    private final CopyWriter writer;
    private final FinishedWork finished;
    private final Versions versions = new Versions();
    private volatile boolean isLoaded;

    Dictionaries(StoredObjects objects, Cluster cluster, CopyWriter writer, FinishedWork finished) {
        this.store = objects.store();
        this.variants = objects.variants();
        this.cluster = cluster;
        this.writer = writer;
        this.finished = finished;
    }

    /** Returns whether a dictionary may be among the stored versions of a file. */
    boolean mayHave(String key, long dictionary) {
        return !isLoaded || versions.of(key).stream().anyMatch(each -> mayBe(each, dictionary));
    }

    private static boolean mayBe(Version version, long dictionary) {
        return version.id() == dictionary || version.id() == DictionaryRules.NONE;
    }

    /**
     * Returns the deltas from a file's last versions, and records the content as the latest.
     *
     * @param wholeLength the size of the smallest whole copy, which a delta has to beat
     */
    List<NewCopy> addVersion(Content content, long wholeLength) {
        ObjectRef object = content.object();
        String key = object.cacheKey();
        List<NewCopy> deltas = new ArrayList<>();
        if (!DictionaryRules.getsDeltas(key, object.head().response())
                || !Encoders.hasMemoryFor(content.length())) {
            return deltas;
        }
        load();
        String own = CacheKey.text(object.slabKey());
        LongPredicate isNew = id -> deltas.stream().noneMatch(each -> each.dictionary() == id);
        for (Version version : versions.of(key)) {
            if (deltas.size() < PREPARED_DELTAS
                    && !version.slabKey().equals(own)
                    && isNew.test(version.id())) {
                NewCopy delta = delta(content, version, isNew, Encoders.QUICK, wholeLength);
                if (delta != null) {
                    deltas.add(delta);
                }
            }
        }
        if (DictionaryRules.isAdvertised(key, object.head().fields())) {
            versions.add(new Version(own, object.storedAtMillis(), content.dictionaryId()));
        }
        return deltas;
    }

    /**
     * Returns the delta from one dictionary, which is empty if there is no useful one. Returns null
     * if no stored version is that dictionary.
     */
    @Nullable NewCopy delta(Content content, long dictionary, int quality) {
        if (!Encoders.hasMemoryFor(content.length())) {
            return new NewCopy(ContentCoding.DICTIONARY, FinishedWork.NOTHING, dictionary);
        }
        load();
        long wholeLength = content.object().smallestWholeLength();
        for (Version version : versions.of(content.object().cacheKey())) {
            NewCopy delta =
                    mayBe(version, dictionary)
                            ? delta(content, version, id -> id == dictionary, quality, wholeLength)
                            : null;
            if (delta != null) {
                return delta;
            }
        }
        return null;
    }

    /**
     * Scans the cache for versions that were stored before this process started. Two threads may
     * both do so, which is harmless and keeps a visitor from waiting for a low-priority thread.
     */
    private void load() {
        if (!isLoaded) {
            store.forEachKey((slabKey, storedAtMillis) ->
                    versions.add(
                            new Version(
                                    CacheKey.text(slabKey), storedAtMillis, DictionaryRules.NONE)));
            isLoaded = true;
        }
    }

    /**
     * Returns a remembered delta, or else reads the version and updates the table. Returns null if
     * the version is unusable or not wanted.
     */
    private @Nullable NewCopy delta(
            Content content,
            Version version,
            LongPredicate isWanted,
            int quality,
            long wholeLength) {
        try (ObjectRef object = store.acquire(CacheKey.bytes(version.slabKey()))) {
            if (object == null || !isUsable(object)) {
                versions.remove(version);
                return null;
            }
            byte[] known = finished.find(name(content, version.id(), quality));
            if (known != null) {
                object.recordUse();
                return new NewCopy(ContentCoding.DICTIONARY, known, version.id());
            }
            Content dictionary = object.verify() ? Content.of(object) : null;
            if (dictionary == null || !Encoders.hasMemoryFor(dictionary.length())) {
                versions.remove(version);
                return null;
            }
            long id = dictionary.dictionaryId();
            if (id != version.id()) {
                versions.add(new Version(version.slabKey(), version.storedAtMillis(), id));
            }
            if (!isWanted.test(id)) {
                return null;
            }
            object.recordUse();
            byte[] delta = encode(content, dictionary, quality, wholeLength);
            return new NewCopy(ContentCoding.DICTIONARY, delta, id);
        }
    }

    private static String name(Content content, long dictionary, int quality) {
        return content.name() + " from " + dictionary + " at " + quality;
    }

    /** A response for one session is left out, because a delta could confirm a guess about it. */
    private boolean isUsable(ObjectRef object) {
        StoredHead head = object.head();
        String key = object.cacheKey();
        return DictionaryRules.isAdvertised(key, head.fields())
                && !Tokens.has(head.fields(), "Vary", "Cookie")
                && head.verdict(cluster.activePurges(), key) != Verdict.PURGED
                && !variants.isPurging(key);
    }

    private byte[] encode(Content content, Content dictionary, int quality, long wholeLength) {
        try {
            return finished.get(
                    name(content, dictionary.dictionaryId(), quality),
                    () -> {
                        byte[] delta = DeltaEncoder.encode(content, dictionary, quality, writer);
                        return TextCopies.isUseful(delta, wholeLength)
                                ? delta
                                : FinishedWork.NOTHING;
                    });
        } catch (IOException e) {
            if (!writer.isClosed()) {
                LOG.warn(
                        "cannot compress {} with {} as the dictionary; using regular compression",
                        UrlText.of(content.object().cacheKey()),
                        UrlText.of(dictionary.object().cacheKey()),
                        e);
            }
            return FinishedWork.NOTHING;
        }
    }
}
