/**
 * Eviction and admission policies, both conventional and learned.
 *
 * <p>A policy identifies objects by small integer IDs that the caller assigns, which lets it keep
 * its state in flat arrays. A cache uses a policy as follows:
 *
 * <pre>{@code
 * Policy policy = PolicyKind.S3FIFO.create(new PolicyConfig(capacity, seed));
 * if (cached(key)) {
 *     policy.hit(idOf(key));
 * } else if (policy.admit(hash(key), bytes, cost)) {
 *     while (!fits(bytes)) {
 *         int victim = policy.victim();
 *         drop(victim);
 *         policy.removed(victim);
 *     }
 *     policy.added(store(key), hash(key), bytes);
 * }
 * }</pre>
 */
@NullMarked
package io.neurocache.predict.eviction;

import org.jspecify.annotations.NullMarked;
