package io.neurocache.testing;

import com.code_intelligence.jazzer.junit.FuzzTest;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Adds the name of a saved input to the failure of a fuzz test, because Surefire only prints its
 * number. JUnit applies this extension to all tests.
 */
public final class SavedInputNames implements TestExecutionExceptionHandler {
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure)
            throws Throwable {
        // While it fuzzes, Jazzer recognizes a finding by the type of its exception.
        boolean isFuzzing = System.getenv("JAZZER_FUZZ") != null;
        if (isFuzzing || !context.getRequiredTestMethod().isAnnotationPresent(FuzzTest.class)) {
            throw failure;
        }
        throw new AssertionError(
                "With the saved input %s: %s"
                        .formatted(context.getDisplayName(), failure.getMessage()),
                failure);
    }
}
