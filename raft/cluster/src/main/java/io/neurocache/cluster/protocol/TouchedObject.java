package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.JsonText;
import io.neurocache.raft.wire.WireException;
import java.util.ArrayList;
import java.util.List;

/**
 * The number of requests for an object. Immutable; safe from any thread.
 *
 * @param times at least 1
 */
public record TouchedObject(ByteString key, long times) {
    private static final int ITEMS = 2;

    /** Reads a list in which each object takes two items. */
    static List<TouchedObject> read(RequestFields fields) throws WireException {
        List<Object> items = fields.groups("touched", ITEMS);
        List<TouchedObject> touched = new ArrayList<>(items.size() / ITEMS);
        for (int i = 0; i < items.size(); i += ITEMS) {
            if (!(items.get(i) instanceof String key
                    && items.get(i + 1) instanceof Long times
                    && times >= 1
                    && times <= Integer.MAX_VALUE)) {
                throw fields.invalid("\"touched\" must list key and count of each object in turn");
            }
            touched.add(new TouchedObject(fields.name(key), times));
        }
        return touched;
    }

    /** Writes a list, as a field that follows others. */
    static void write(ByteSink sink, List<TouchedObject> touched) {
        sink.ascii(",\"touched\":[");
        String separator = "";
        for (TouchedObject each : touched) {
            JsonText.string(sink.ascii(separator), each.key);
            sink.ascii(",").number(each.times);
            separator = ",";
        }
        sink.write(']');
    }
}
