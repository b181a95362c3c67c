package io.neurocache.base.staleness;

import java.util.List;

/**
 * The result of refetching an expired copy.
 *
 * @param old the copy as it was when the refetch began
 * @param isChanged whether the origin's content differed from the copy
 * @param staleResponses the number of times that the copy was served stale, which may be 0
 * @param clients the distinct IDs of the clients that received those responses or, if there were
 *     none, the ID of the client that caused the refetch. The list is empty for a prefetch.
 */
public record Revalidation(
        ExpiredCopy old, boolean isChanged, long staleResponses, List<Long> clients) {
    public Revalidation {
        clients = List.copyOf(clients);
    }
}
