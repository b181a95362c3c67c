/**
 * Runs request traces through simulated caches and reports their hit ratios.
 *
 * <pre>{@code
 * ReplayOptions options =
 *         new ReplayOptions(
 *                 List.of(Path.of("access.log.gz")), Optional.empty(), List.of(),
 *                 ReplayPolicy.parse("ppo,lru"), Goal.HITS, Lifetime.FOREVER,
 *                 "shipped", Prices.DEFAULT, 1, ReplayOutput.TABLE, Optional.empty());
 * int exitCode = Replay.run(options, System.out, System.err, _ -> {});
 * }</pre>
 */
@NullMarked
package io.neurocache.predict.replay;

import org.jspecify.annotations.NullMarked;
