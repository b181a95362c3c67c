package io.neurocache.raft.wire;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * Marks a record component as optional for {@link JsonRecords}. A missing field is read as the
 * default value, and a component that equals the default is omitted when writing. An explicit JSON
 * null is still an error.
 */
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonSetter(nulls = Nulls.SET)
@JsonDeserialize(using = JsonRecords.DefaultReader.class)
public @interface Default {
    /**
     * The default value, expressed as JSON. If it is not specified, the default is 0, false, or an
     * empty string, list or map, depending on the component's type.
     */
    String value() default "";
}
