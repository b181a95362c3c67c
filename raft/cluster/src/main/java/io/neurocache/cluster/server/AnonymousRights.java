package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ReservedKeys;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.wire.ErrorCode;

/**
 * Lists everything that a client without a certificate may do on the Raft port. Any local user on
 * the host can connect in this way. An operation that is not listed here is denied, including any
 * operation that is added later.
 */
final class AnonymousRights {
    static final Reply DENIED =
            new Reply.Failed(
                    ErrorCode.UNAUTHORIZED,
                    "this request requires credentials; without them, a client may only use keys"
                            + " outside neurocache/, purge, and check this node's health");

    private AnonymousRights() {}

    /** Returns whether a request is allowed. The reply to a scan must omit the reserved keys. */
    static boolean allow(Request request) {
        return switch (request) {
            case KvRequest.KeyWrite write -> !ReservedKeys.contains(write.key());
            case KvRequest.Get get -> !ReservedKeys.contains(get.key());
            case KvRequest.Scan scan -> !ReservedKeys.contains(scan.prefix());
            case KvRequest.CountWrites count -> !ReservedKeys.contains(count.prefix());
            case EdgeRequest.Purge _, LeaseRequest.Pending _, ServerRequest.Status _ -> true;
            default -> false;
        };
    }
}
