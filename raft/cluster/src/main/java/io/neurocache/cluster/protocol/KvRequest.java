package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.JsonText;

/** A request to the key-value store. */
public sealed interface KvRequest extends Request {

    /** A write to a single key. */
    sealed interface KeyWrite extends KvRequest, Request.Write {
        /** Returns the key to write. */
        ByteString key();

        /** Returns the client and sequence number, or {@link WriteId#NONE}. */
        WriteId writeId();
    }

    /** Sets a key. */
    @JsonTypeName("put")
    record Put(long id, ByteString key, ByteString value, WriteId writeId) implements KeyWrite {

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "put", id, key);
            JsonText.value(sink, "value", "encoding", value);
            RequestText.end(sink, writeId);
        }
    }

    /** Deletes a key; fails if it does not exist. */
    @JsonTypeName("del")
    record Del(long id, ByteString key, WriteId writeId) implements KeyWrite {

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "del", id, key);
            RequestText.end(sink, writeId);
        }
    }

    /** Sets a key if it has the expected value. */
    @JsonTypeName("cas")
    record Cas(long id, ByteString key, Content expect, ByteString value, WriteId writeId)
            implements KeyWrite {

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "cas", id, key);
            switch (expect) {
                case Content.Absent() -> sink.ascii(",\"expect\":null");
                case Content.Value(var bytes) ->
                        JsonText.value(sink, "expect", "expectEncoding", bytes);
            }
            JsonText.value(sink, "value", "encoding", value);
            RequestText.end(sink, writeId);
        }
    }

    /** Reads a key. */
    @JsonTypeName("get")
    record Get(long id, ByteString key, Consistency read) implements KvRequest {

        @Override
        public void write(ByteSink sink) {
            RequestText.begin(sink, "get", id, key);
            sink.ascii(read == Consistency.STALE ? ",\"read\":\"stale\"}" : "}");
        }
    }

    /**
     * Reads keys in byte order.
     *
     * @param prefix only keys with this prefix; empty for all
     * @param after only keys after this one; empty for all
     * @param limit the maximum number of items
     * @param keysOnly whether to omit the values
     */
    @JsonTypeName("scan")
    record Scan(
            long id,
            @Default ByteString prefix,
            @Default ByteString after,
            @Default("" + Limits.DEFAULT_SCAN_ITEMS) int limit,
            @Default boolean keysOnly,
            @Default("\"linearizable\"") Consistency read)
            implements KvRequest {
        public Scan {
            Limits.checkPage(prefix, after, limit);
        }
    }
}
