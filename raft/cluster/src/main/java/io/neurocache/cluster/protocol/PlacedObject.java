package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonValue;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Encoded;

/**
 * An object that an edge holds.
 *
 * @param hits since the edge's last report
 */
public record PlacedObject(ByteString key, CacheObject object, int hits) {
    public PlacedObject {
        Limits.checkPurgeName(key);
        Limits.checkNotNegative("hits", hits);
    }

    /** A list, because every node gets thousands. */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Format(
            ByteString key,
            long size,
            @Encoded(Encoded.As.HEX) ByteString hash,
            long expires,
            int hits) {}

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static PlacedObject of(Format json) {
        return new PlacedObject(
                json.key, new CacheObject(json.size, json.hash, json.expires), json.hits);
    }

    @JsonValue
    Format format() {
        return new Format(key, object.size(), object.hash(), object.expires(), hits);
    }
}
