package io.neurocache.predict.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Check;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailSafePolicyTest {
    private static final int CAPACITY = 100;

    private final Policy learned = PolicyKind.LEARNED.create(new PolicyConfig(CAPACITY, 1));
    private final List<Throwable> failures = new ArrayList<>();
    private String brokenMethod = "";

    @ParameterizedTest
    @ValueSource(strings = {"admit", "added", "hit", "removed", "victim", "setCapacity"})
    void everyObjectCanStillBeEvictedAfterAFailure(String method) {
        var policy = new FailSafePolicy(breakable(), failures::add);
        var cache = new PolicyDriver(policy, CAPACITY, 1, true);
        run(cache);
        assertThat(policy.guardStats()).isPresent();

        brokenMethod = method;
        run(cache);
        cache.evictFor(CAPACITY);

        assertThat(failures).hasSize(1);
        assertThat(cache.cached).isEmpty();
        assertThat(policy.victim()).isEqualTo(Policy.NONE);
        assertThat(policy.guardStats()).isEmpty();
    }

    @Test
    void victimThatIsNotCachedCountsAsAFailure() {
        var confused = new LruPolicy();
        confused.added(9, 9, 1);
        var policy = new FailSafePolicy(confused, failures::add);
        policy.added(1, 1, 1);
        policy.added(2, 2, 1);

        assertThat(policy.victim()).isEqualTo(1);
        policy.hit(1);
        assertThat(policy.victim()).isEqualTo(2);
        assertThat(failures).hasSize(1);
    }

    private static void run(PolicyDriver cache) {
        cache.resize(CAPACITY);
        for (int i = 0; i < 300; i++) {
            cache.step();
        }
    }

    private Policy breakable() {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    Check.invariant(!method.getName().equals(brokenMethod), "planted by the test");
                    return method.invoke(learned, arguments);
                };
        return (Policy)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Policy.class}, handler);
    }
}
