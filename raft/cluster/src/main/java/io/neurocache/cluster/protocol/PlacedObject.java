package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.JsonText;
import io.neurocache.raft.wire.WireException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** An object that an edge holds. Immutable; safe from any thread. */
public record PlacedObject(ByteString key, CacheObject object) {
    private static final int ITEMS = 4;

    /** Reads a list in which each object takes four items. */
    static List<PlacedObject> read(RequestFields fields) throws WireException {
        List<Object> items = fields.groups("placed", ITEMS);
        List<PlacedObject> placed = new ArrayList<>(items.size() / ITEMS);
        for (int i = 0; i < items.size(); i += ITEMS) {
            if (!(items.get(i) instanceof String key
                    && items.get(i + 1) instanceof Long size
                    && items.get(i + 2) instanceof String hash
                    && items.get(i + 3) instanceof Long expires
                    && size >= 0
                    && expires >= 0)) {
                throw fields.invalid(
                        "\"placed\" must list key, size, hash and expiry of each object in"
                                + " turn");
            }
            placed.add(
                    new PlacedObject(
                            fields.name(key), new CacheObject(size, fields.hash(hash), expires)));
        }
        return placed;
    }

    /** Writes a list, as a field that follows others. */
    static void write(ByteSink sink, List<PlacedObject> objects) {
        sink.ascii(",\"placed\":[");
        String separator = "";
        for (PlacedObject each : objects) {
            JsonText.string(sink.ascii(separator), each.key);
            sink.ascii(",").number(each.object.size());
            sink.ascii(",\"").ascii(HexFormat.of().formatHex(each.object.hash().array()));
            sink.ascii("\",").number(each.object.expires());
            separator = ",";
        }
        sink.write(']');
    }
}
