package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.HexFormat;

/**
 * An object that an edge holds. Reports are a large part of the log, so its JSON is short: key,
 * size, hash and expiry are four items of a flat list.
 */
@JsonSerialize(using = PlacedObject.Writer.class)
@JsonDeserialize(using = PlacedObject.Reader.class)
public record PlacedObject(ByteString key, CacheObject object) {
    static final class Reader extends JsonDeserializer<PlacedObject> {
        @Override
        public PlacedObject deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
            boolean isAlone =
                    in.isExpectedStartArrayToken() && in.getParsingContext().getParent().inObject();
            if (isAlone) {
                in.nextToken();
            }
            ByteString key = context.readValue(in, ByteString.class);
            long size = in.nextLongValue(-1);
            String hash = in.nextTextValue();
            long expires = in.nextLongValue(-1);
            Check.argument(
                    size >= 0 && hash != null && expires >= 0,
                    "\"placed\" must list key, size, hash and expiry of each object in turn");
            Check.argument(
                    !isAlone || in.nextToken() == JsonToken.END_ARRAY,
                    "\"placed\" must contain exactly one object");
            ByteString bytes = ByteString.wrap(HexFormat.of().parseHex(hash));
            return new PlacedObject(key, new CacheObject(size, bytes, expires));
        }
    }

    static final class Writer extends JsonSerializer<PlacedObject> {
        @Override
        public void serialize(PlacedObject placed, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            boolean isAlone = !out.getOutputContext().inArray();
            if (isAlone) {
                out.writeStartArray();
            }
            provider.defaultSerializeValue(placed.key, out);
            out.writeNumber(placed.object.size());
            out.writeString(HexFormat.of().formatHex(placed.object.hash().array()));
            out.writeNumber(placed.object.expires());
            if (isAlone) {
                out.writeEndArray();
            }
        }
    }
}
