package io.neurocache.edge.cache;

/**
 * The state that a request keeps when its cache lookup is retried.
 *
 * @param earlier how many times the request has already waited, either for a fill (a shared
 *     upstream fetch) or for a backoff delay
 * @param hasWaitedForPrefetch whether the request has already waited for a prefetch
 * @param mayBeChecked whether the {@code HitChecker} may select the request for a check. Retries
 *     are not selected, so that checks never send a request's credentials twice.
 */
record Attempt(int earlier, boolean hasWaitedForPrefetch, boolean mayBeChecked) {
    static final Attempt FIRST = new Attempt(0, false, /* mayBeChecked= */ true);
    static final Attempt AFTER_FAILED_CHECK = new Attempt(0, false);

    /** Creates the state for a retry. */
    Attempt(int earlier, boolean hasWaitedForPrefetch) {
        this(earlier, hasWaitedForPrefetch, /* mayBeChecked= */ false);
    }

    boolean isFirst() {
        return earlier == 0;
    }
}
