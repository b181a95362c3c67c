package io.neurocache.testing;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives every jqwik property its {@link Seeds}, instead of a new random seed in each build. jqwik
 * loads this hook as a service, so properties need no annotation for it.
 *
 * <p>The long form of a property runs more seeds rather than more tries. The number of tries
 * affects the values that jqwik generates, and a seed has to produce the same values in every kind
 * of build.
 */
public final class PropertySeeds implements AroundPropertyHook {
    private static final int SEEDS = TestSize.of(1, 5);

    @Override
    public PropertyExecutionResult aroundProperty(
            PropertyLifecycleContext context, PropertyExecutor property) {
        if (context.targetMethod().getParameterCount() == 0) {
            return property.execute();
        }
        Seeds seeds =
                Seeds.of(
                        context.containerClass(),
                        context.targetMethod(),
                        Long.getLong("explore.property.millis", 0));
        AtomicReference<PropertyExecutionResult> last = new AtomicReference<>();
        seeds.forEach(SEEDS, seed -> last.set(run(context, property, seed)));
        return last.get();
    }

    private static PropertyExecutionResult run(
            PropertyLifecycleContext context, PropertyExecutor property, long seed) {
        context.attributes().setSeed(Long.toString(seed));
        PropertyExecutionResult result = property.execute();
        if (result.status() == PropertyExecutionResult.Status.FAILED) {
            Throwable cause = result.throwable().orElse(null);
            String arguments =
                    result.falsifiedParameters()
                            .map(values -> Arrays.deepToString(values.toArray()))
                            .orElse("unknown");
            throw new AssertionError(cause + "\nArguments: " + arguments, cause);
        }
        return result;
    }

    /**
     * Runs outside {@code @BeforeProperty}, but inside jqwik's statistics, which cannot start
     * twice.
     */
    @Override
    public int aroundPropertyProximity() {
        return -40;
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
