package io.neurocache.testing;

import java.util.List;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AroundTryHook;
import net.jqwik.api.lifecycle.Lifespan;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.Store;
import net.jqwik.api.lifecycle.TryExecutionResult;
import net.jqwik.api.lifecycle.TryExecutor;
import net.jqwik.api.lifecycle.TryLifecycleContext;

/**
 * Runs only the first tenth of each property's tries if the build leaves out the long tests. It
 * stops early instead of lowering {@code tries}, which would change the generated values and make a
 * failure impossible to reproduce in other builds.
 */
public final class QuickTries implements AroundTryHook {
    /** The number of tries that jqwik runs if a property does not specify one. */
    private static final int DEFAULT_TRIES = 1_000;

    @Override
    public TryExecutionResult aroundTry(
            TryLifecycleContext context, TryExecutor executor, List<Object> parameters) {
        if (!TestSize.omitsLongTests()) {
            return executor.execute(parameters);
        }
        Store<Integer> remaining =
                Store.getOrCreate(
                        QuickTries.class,
                        Lifespan.PROPERTY,
                        () -> Math.ceilDiv(tries(context), 10));
        TryExecutionResult result = executor.execute(parameters);
        if (!result.isSatisfied()) {
            return result;
        }
        remaining.update(count -> count - 1);
        boolean isLast = remaining.get() <= 0;
        return TryExecutionResult.satisfied(isLast);
    }

    private static int tries(TryLifecycleContext context) {
        return context.findAnnotation(Property.class)
                .map(Property::tries)
                .filter(tries -> tries > 0)
                .orElse(DEFAULT_TRIES);
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
