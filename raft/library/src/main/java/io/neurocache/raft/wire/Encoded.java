package io.neurocache.raft.wire;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Selects how {@link JsonRecords} encodes a record's byte string. The default is UTF-8. */
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotation
public @interface Encoded {
    As value();

    enum As {
        UTF8,
        HEX,
        BASE64
    }
}
