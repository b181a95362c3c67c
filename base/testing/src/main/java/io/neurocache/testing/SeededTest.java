package io.neurocache.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/**
 * Marks a randomized test that must pass with any seed. The test method receives a {@link Seeds}
 * parameter. The {@code .ci/explore} script searches the source code for this annotation and runs
 * each marked test with new seeds.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Tag("seeded")
@ExtendWith(SeededTest.Resolver.class)
public @interface SeededTest {
    /** Injects the {@link Seeds} parameter into a test method. */
    final class Resolver extends TypeBasedParameterResolver<Seeds> {
        @Override
        public Seeds resolveParameter(ParameterContext parameter, ExtensionContext context) {
            Seeds all =
                    Seeds.of(
                            context.getRequiredTestClass(),
                            context.getRequiredTestMethod(),
                            Long.getLong("explore.test.millis", 0));
            boolean isSample = TestSize.omitsLongTests() || Boolean.getBoolean("seeds.sample");
            return isSample ? all.sample() : all;
        }
    }
}
