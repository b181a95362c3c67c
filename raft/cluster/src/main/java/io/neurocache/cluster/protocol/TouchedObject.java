package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import java.io.IOException;

/**
 * The number of requests for an object. In JSON, key and number are two items of a flat list.
 *
 * @param times at least 1
 */
@JsonSerialize(using = TouchedObject.Writer.class)
@JsonDeserialize(using = TouchedObject.Reader.class)
public record TouchedObject(ByteString key, long times) {
    static final class Reader extends JsonDeserializer<TouchedObject> {
        @Override
        public TouchedObject deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
            ByteString key = context.readValue(in, ByteString.class);
            long times = in.nextLongValue(0);
            Check.argument(
                    times >= 1, "\"touched\" must list key and count of each object in turn");
            return new TouchedObject(key, times);
        }
    }

    static final class Writer extends JsonSerializer<TouchedObject> {
        @Override
        public void serialize(TouchedObject touched, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            provider.defaultSerializeValue(touched.key, out);
            out.writeNumber(touched.times);
        }
    }
}
