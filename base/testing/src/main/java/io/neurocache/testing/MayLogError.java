package io.neurocache.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test, or all tests of a class, as provoking an error on purpose. Without this annotation,
 * {@link LoggedErrors} would fail the test.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface MayLogError {
    /**
     * Returns the strings that identify the error. A log entry is allowed if it contains any of
     * them.
     */
    String[] value();
}
