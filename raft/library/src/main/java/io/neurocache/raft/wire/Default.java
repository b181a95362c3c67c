package io.neurocache.raft.wire;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Makes a record component optional in {@link JsonRecords}. A missing field is read as the default,
 * and a component that equals the default is not written. A JSON null is still an error.
 */
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonSetter(nulls = Nulls.SET)
@JsonDeserialize(using = JsonRecords.DefaultReader.class)
public @interface Default {
    /** The default as JSON. If omitted, it is 0, false, or an empty string, list or map. */
    String value() default "";
}
