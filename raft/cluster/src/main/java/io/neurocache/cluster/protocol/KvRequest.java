package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Default;

/** A request to the key-value store. */
public sealed interface KvRequest extends Request {

    /** A request that modifies a single key. */
    sealed interface KeyWrite extends KvRequest, Request.Write {
        ByteString key();

        /**
         * Returns the client name and sequence number that identify this write, or {@link
         * WriteId#NONE}.
         */
        WriteId writeId();
    }

    /** Sets the value of a key, replacing any previous value. */
    @JsonTypeName("put")
    record Put(long id, ByteString key, ByteString value, WriteId writeId) implements KeyWrite {

        @Override
        public void write(ByteSink sink) {
            begin(sink, "put", id, key).value("value", "encoding", value);
            end(sink, writeId);
        }
    }

    /** Deletes a key. The request fails if the key does not exist. */
    @JsonTypeName("del")
    record Del(long id, ByteString key, WriteId writeId) implements KeyWrite {

        @Override
        public void write(ByteSink sink) {
            begin(sink, "del", id, key);
            end(sink, writeId);
        }
    }

    /** Atomically sets a key to {@code value} if its current content equals {@code expect}. */
    @JsonTypeName("cas")
    record Cas(long id, ByteString key, Content expect, ByteString value, WriteId writeId)
            implements KeyWrite {

        @Override
        public void write(ByteSink sink) {
            begin(sink, "cas", id, key);
            expect.write("expect", "expectEncoding", sink);
            sink.value("value", "encoding", value);
            end(sink, writeId);
        }
    }

    /** Reads the value of a key with the given consistency. */
    @JsonTypeName("get")
    record Get(long id, ByteString key, Consistency read) implements KvRequest, Request.Read {
        @Override
        public void write(ByteSink sink) {
            begin(sink, "get", id, key)
                    .ascii(read == Consistency.STALE ? ",\"read\":\"stale\"}" : "}");
        }
    }

    /**
     * Reads a page of keys in byte order.
     *
     * @param prefix the prefix that the keys must start with, or an empty string to match all keys
     * @param after the key after which the page starts, or an empty string to start at the
     *     beginning
     * @param limit the maximum number of keys, from 1 to {@link Limits#MAX_SCAN_ITEMS}
     */
    @JsonTypeName("scan")
    record Scan(
            long id,
            @Default ByteString prefix,
            @Default ByteString after,
            @Default("" + Limits.DEFAULT_SCAN_ITEMS) int limit,
            @Default boolean keysOnly,
            @Default("\"linearizable\"") Consistency read)
            implements KvRequest, Request.Read {
        public Scan {
            Limits.checkPage(prefix, after, limit);
        }
    }

    /**
     * Counts the recent writes to some keys, so that a client that polls them can tell whether it
     * has missed any. The read is linearizable.
     *
     * @param prefix the prefix that the keys must start with, or an empty string to match all keys
     * @param exact whether to match only the key that equals the prefix
     * @param since the log index after which to count
     */
    @JsonTypeName("countWrites")
    record CountWrites(
            long id, @Default ByteString prefix, @Default boolean exact, @Default long since)
            implements KvRequest, Request.Read {
        public CountWrites {
            Limits.checkPage(prefix, ByteString.EMPTY, 1);
            Limits.checkNotNegative("since", since);
        }
    }

    private static ByteSink begin(ByteSink sink, String op, long id, ByteString key) {
        sink.ascii("{\"id\":").number(id).ascii(",\"op\":\"").ascii(op).write('"');
        return sink.field("key").string(key);
    }

    private static void end(ByteSink sink, WriteId writeId) {
        if (writeId.isPresent()) {
            sink.field("client").string(writeId.client()).field("seq", writeId.seq());
        }
        sink.write('}');
    }
}
