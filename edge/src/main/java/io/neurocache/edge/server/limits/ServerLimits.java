package io.neurocache.edge.server.limits;

import io.neurocache.base.Check;
import io.neurocache.base.OpenFiles;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestCheck;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits on what a client may send or open.
 *
 * @param headerBytes maximum size of a request's fields (HTTP/1.1: including the request line); 431
 * @param uriBytes maximum length of a request target; 414
 * @param connections maximum number of open TCP connections on all listeners together
 * @param streams maximum number of concurrent requests on one HTTP/2 or HTTP/3 connection
 * @param uploadBytesPerSecond minimum rate of a request body that is being received, which it may
 *     fall behind by {@link ServerTimeouts#uploadGrace}
 * @param memoryBytes the size of the {@link MemoryBudget} of all listeners together
 */
public record ServerLimits(
        int headerBytes,
        int uriBytes,
        int connections,
        int streams,
        int uploadBytesPerSecond,
        long memoryBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(ServerLimits.class);

    public ServerLimits {
        Check.argument(headerBytes >= 1024, "headerBytes must be at least 1024");
        Check.argument(uriBytes >= 64, "uriBytes must be at least 64");
        Check.argument(connections >= 1, "connections must be at least 1");
        Check.argument(streams >= 1, "streams must be at least 1");
        Check.argument(uploadBytesPerSecond >= 0, "uploadBytesPerSecond must not be negative");
        Check.argument(memoryBytes >= 1 << 20, "memoryBytes must be at least 1 MiB");
    }

    /** Checks a request head, also against these limits. */
    public RequestCheck.Result check(HttpVersion protocol, RequestHead received) {
        return RequestCheck.check(protocol, received, uriBytes, headerBytes);
    }

    /**
     * Returns the configured limits, with connections capped by the limit on open files. Limits
     * that are not configured are derived from the size of the heap.
     */
    public static ServerLimits of(Limits limits) {
        long memory = MemoryBudget.forHeap(Runtime.getRuntime().maxMemory());
        int connections = limits.getInt(Limit.MAX_CONNECTIONS);
        int mostConnections = OpenFiles.ofProcess().httpClients();
        if (connections > mostConnections) {
            LOG.warn(
                    "max-connections is {}, but the limit on open files allows only {}; raise it"
                            + " with LimitNOFILE or ulimit -n",
                    connections,
                    mostConnections);
            connections = mostConnections;
        }
        return new ServerLimits(
                limits.getInt(Limit.MAX_HEADER),
                limits.getInt(Limit.MAX_URI),
                connections == 0 ? MemoryBudget.connectionsFor(memory) : connections,
                limits.getInt(Limit.MAX_STREAMS),
                limits.getInt(Limit.MIN_UPLOAD_RATE),
                memory);
    }
}
