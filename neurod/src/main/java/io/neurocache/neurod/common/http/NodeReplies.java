package io.neurocache.neurod.common.http;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of querying all nodes: the replies that arrived, and the IDs of the nodes that failed
 * or timed out.
 */
public record NodeReplies<T>(List<T> values, List<Integer> missingNodes) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeReplies.class);

    /**
     * Runs the calls concurrently, and blocks until all of them have finished or the timeout
     * expires.
     *
     * @param calls the call for each node, by node ID
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public static <T> NodeReplies<T> of(SortedMap<Integer, Callable<T>> calls, Duration timeout)
            throws InterruptedException {
        NodeReplies<T> replies = new NodeReplies<>(new ArrayList<>(), new ArrayList<>());
        Iterator<Integer> nodes = calls.keySet().iterator();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<T> call :
                    threads.invokeAll(calls.values(), timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                int node = nodes.next();
                if (call.state() == Future.State.SUCCESS) {
                    replies.values.add(call.resultNow());
                } else {
                    replies.missingNodes.add(node);
                    LOG.debug(
                            "no reply from n{}: {}",
                            node,
                            call.isCancelled() ? "timeout" : call.exceptionNow().toString());
                }
            }
        }
        return replies;
    }
}
