/**
 * Predicts a client's next key with a ranker that learns online, off the request path.
 *
 * <pre>{@code
 * Ranker ranker = new Ranker(RankerConfig.DEFAULT, List.of());
 * for (Request request : requests) {
 *     ranker.learn(request.client(), request.time(), request.key(), ResourceKind.ofKey(request.key()));
 *     Ranking next = ranker.rank(request.client());
 *     for (int i = 0; i < next.size() && next.probability(i) >= .2f; i++) {
 *         prefetch(next.key(i));
 *     }
 * }
 * }</pre>
 *
 * <p>See docs/internals/next-object.md for the method and the measured results.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.nextkey;
