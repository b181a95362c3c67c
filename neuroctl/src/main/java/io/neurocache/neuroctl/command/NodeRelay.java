package io.neurocache.neuroctl.command;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClientException.Reason;
import io.neurocache.cluster.client.Relay;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.wire.ErrorCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tunnels the Raft client's requests through the HTTP admin API, so that neuroctl does not need
 * access to the Raft ports.
 *
 * <p>The configured nodes are contacted directly. A request for any other address, such as the
 * leader's address from a redirect, is relayed through the node that replied most recently. This
 * class is thread-safe.
 */
public final class NodeRelay implements Relay {
    private final Map<Endpoint, EdgeClient> nodes;
    private volatile EdgeClient node;

    /** Creates a relay that initially uses the first node in the map. */
    private NodeRelay(Map<Endpoint, EdgeClient> nodes) {
        this.nodes = nodes;
        this.node = nodes.values().iterator().next();
    }

    /**
     * Returns a Raft client configuration that tunnels requests through the configured URLs,
     * starting with a healthy node.
     *
     * @throws CommandException if a URL is invalid or no node can be reached
     */
    public static ClientConfig config(Settings settings) throws CommandException {
        Map<Endpoint, EdgeClient> nodes = new LinkedHashMap<>();
        EdgeClient healthy = EdgeClient.firstHealthy(settings.urls(), settings);
        nodes.put(Endpoint.parse(healthy.address()), healthy);
        for (String url : settings.urls()) {
            EdgeClient other = new EdgeClient(url, settings);
            nodes.putIfAbsent(Endpoint.parse(other.address()), other);
        }
        NodeRelay relay = new NodeRelay(nodes);
        List<Endpoint> endpoints =
                relay.nodes.keySet().stream().limit(ClientConfig.MAX_ENDPOINTS).toList();
        return new ClientConfig(endpoints, settings.timeout(), PortSecurity.NONE, relay, null);
    }

    /**
     * Returns a relay through the current user's local nodes that listen on any of the given Raft
     * endpoints, or null if there are no such nodes.
     */
    static @Nullable Relay ofLocalNodes(List<Endpoint> endpoints, Settings settings)
            throws IOException {
        // Use only running nodes, because any user on the host could have bound a stopped node's
        // port.
        List<LocalNode> local =
                settings.localNodes().stream().filter(LocalNode::isRunning).toList();
        Map<Endpoint, EdgeClient> nodes = new LinkedHashMap<>();
        for (Endpoint endpoint : endpoints) {
            for (LocalNode node : local) {
                if (!nodes.containsKey(endpoint) && node.hasRaftPortAt(endpoint)) {
                    nodes.put(endpoint, new EdgeClient(node.address(), settings));
                }
            }
        }
        return nodes.isEmpty() ? null : new NodeRelay(nodes);
    }

    /** Returns a relay that sends nothing and fails every request with the given error. */
    static Relay failingWith(CommandException error) {
        return (_, _, _) -> {
            throw notSent(error);
        };
    }

    /** Returns a client for the node that currently relays requests. */
    EdgeClient node() {
        return node;
    }

    @Override
    public Reply exchange(Endpoint server, Request request, Duration timeout) throws IOException {
        EdgeClient via = nodes.getOrDefault(server, node);
        EdgeClient client = via.withTimeout((int) Math.max(1, timeout.toMillis()));
        String to = nodes.containsKey(server) ? "" : server.toString();
        HttpURLConnection connection;
        try {
            connection = client.connect(client.relayed("/admin/raft", to));
        } catch (CommandException e) {
            throw notSent(e);
        }
        int status = 0;
        try {
            EdgeClient.Response response =
                    client.finish(connection, new ByteArrayInputStream(request.encoded().array()));
            status = response.status();
            byte[] reply = response.require(200).bytes();
            node = via;
            return ReplyFrame.read(reply, 0, reply.length).reply();
        } catch (CommandException e) {
            String message = String.valueOf(e.getMessage());
            return switch (status) {
                case 401, 403 -> throw notSent(e);
                case 424 ->
                        throw new NotSentException(Reason.UNREACHABLE, message, new IOException(e));
                case 429 -> new Reply.Failed(ErrorCode.OVERLOADED, message);
                // Treat the outcome as unknown, because a proxy may report these errors after the
                // node has received the request.
                case 0, 500, 502, 503, 504 -> throw new SocketTimeoutException(message);
                default -> new Reply.Failed(ErrorCode.INVALID_REQUEST, message);
            };
        }
    }

    private static NotSentException notSent(CommandException e) {
        Reason reason =
                e.exitCode() == ExitCode.TRY_LATER ? Reason.UNREACHABLE : Reason.UNAUTHORIZED;
        return new NotSentException(reason, String.valueOf(e.getMessage()), e);
    }
}
