package io.neurocache.edge.cache;

/**
 * The state that a request keeps when its cache lookup is retried.
 *
 * @param earlier how many times the request has already waited, either for a fill (a shared
 *     upstream fetch) or for a backoff delay
 * @param hasWaitedForPrefetch whether the request has already waited for a prefetch
 * @param mayBeTakenOver whether the request is offered to the {@link Interceptor}. Retries are not
 *     offered, so that a feature never sends a request's credentials a second time.
 */
record Attempt(int earlier, boolean hasWaitedForPrefetch, boolean mayBeTakenOver) {
    static final Attempt FIRST = new Attempt(0, false, /* mayBeTakenOver= */ true);

    /** Creates the state for a retry. */
    Attempt(int earlier, boolean hasWaitedForPrefetch) {
        this(earlier, hasWaitedForPrefetch, /* mayBeTakenOver= */ false);
    }

    boolean isFirst() {
        return earlier == 0;
    }
}
