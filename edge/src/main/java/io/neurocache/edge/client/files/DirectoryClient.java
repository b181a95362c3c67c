package io.neurocache.edge.client.files;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Responds to the requests for directories, and passes all other requests on to the client for
 * servers. This class is thread-safe.
 */
public final class DirectoryClient implements OriginClient {
    private final OriginClient servers;
    private final EdgeEnvironment environment;
    private final Map<Directory, DiskQueue> queues = new ConcurrentHashMap<>();

    /** Creates a client that reports to the log and the statistics of {@code servers}. */
    public DirectoryClient(OriginClient servers, EdgeEnvironment environment) {
        this.servers = servers;
        this.environment = environment;
    }

    @Override
    public OriginCall send(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        Directory directory = group.directory();
        if (directory == null) {
            return servers.send(loop, group, head, bodyLength, caller, listener);
        }
        DiskQueue disk = diskOf(directory);
        return new FileCall(servers, environment.clock(), disk, loop, group, head, listener)
                .start(caller.purpose());
    }

    @Override
    public void checkFile(
            EventLoop loop, OriginGroup group, String target, String tag, Consumer<Boolean> then) {
        Directory directory = Objects.requireNonNull(group.directory());
        new FileCheck(environment.clock(), directory, target, tag)
                .start(diskOf(directory), loop, then);
    }

    private DiskQueue diskOf(Directory directory) {
        return queues.computeIfAbsent(directory, _ -> new DiskQueue(environment));
    }

    @Override
    public boolean isFailing(OriginGroup group) {
        return group.directory() == null && servers.isFailing(group);
    }

    @Override
    public boolean isLimited(OriginGroup group) {
        return group.directory() == null && servers.isLimited(group);
    }

    @Override
    public boolean hasSpareSlot(OriginGroup group) {
        return group.directory() != null || servers.hasSpareSlot(group);
    }

    @Override
    public boolean takeRetry(OriginGroup group) {
        return group.directory() != null || servers.takeRetry(group);
    }

    @Override
    public void configure(List<OriginGroup> groups) {
        queues.keySet().retainAll(groups.stream().map(OriginGroup::directory).toList());
        servers.configure(groups.stream().filter(group -> group.directory() == null).toList());
    }

    @Override
    public void log(OriginFailure failure) {
        servers.log(failure);
    }

    @Override
    public OriginStats stats(OriginAddress address) {
        return servers.stats(address);
    }
}
