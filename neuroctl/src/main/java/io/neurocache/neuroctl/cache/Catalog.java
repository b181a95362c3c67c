package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.IoConsumer;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.neuroctl.command.ReadOption;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;

/** Reads what edges have reported about cached objects. Its fields are the options for that. */
final class Catalog {
    @Mixin final ReadOption read = new ReadOption();
    @Mixin final EdgeOption edge = new EdgeOption();

    /** An entry as it is printed. */
    record Item(
            String key,
            long size,
            String hash,
            long expires,
            long accessCount,
            List<Integer> edges) {
        static Item of(CacheEntry entry) {
            return new Item(
                    Output.printable(entry.key()),
                    entry.object().size(),
                    HexFormat.of().formatHex(entry.object().hash().array()),
                    entry.object().expires(),
                    entry.accessCount(),
                    Arrays.stream(entry.edges()).boxed().toList());
        }

        String edgeNames() {
            return edges.stream().map(edge -> "n" + edge).collect(Collectors.joining(","));
        }
    }

    /**
     * Passes up to {@code limit} cached objects to the consumer, in key order.
     *
     * @param after only keys after this one; empty for all
     * @return whether there are more
     */
    boolean forEach(ByteString prefix, String after, int limit, Io io, IoConsumer<Item> consumer)
            throws IOException {
        ByteString last = ByteString.utf8(after);
        int left = limit;
        while (true) {
            Reply.Entries page =
                    io.client()
                            .entries(
                                    prefix,
                                    last,
                                    Math.min(left, Limits.MAX_SCAN_ITEMS),
                                    read.consistency);
            for (CacheEntry entry : page.entries()) {
                if (entry.edges().length > 0) {
                    consumer.accept(Item.of(entry));
                    left--;
                }
            }
            if (!page.more() || left <= 0 || page.entries().isEmpty()) {
                return page.more();
            }
            last = page.entries().getLast().key();
        }
    }

    /** Returns the entry for a URL, a path or a key. */
    Optional<CacheEntry> find(String name, Io io) throws IOException {
        Optional<CacheEntry> found = exact(ByteString.utf8(name), io);
        if (found.isEmpty() && !name.isEmpty()) {
            for (ByteString key : storedNames("key", name, io)) {
                found = found.isEmpty() ? exact(key, io) : found;
            }
        }
        return found;
    }

    /** Returns the prefixes of stored keys for the start of a URL, a path or a key. */
    List<ByteString> prefixes(String name, Io io) throws IOException {
        ByteString literal = ByteString.utf8(name);
        return name.isEmpty() || first(literal, io).isPresent()
                ? List.of(literal)
                : storedNames("prefix", name, io);
    }

    private Optional<CacheEntry> exact(ByteString key, Io io) throws IOException {
        return first(key, io).filter(entry -> entry.key().equals(key));
    }

    private Optional<CacheEntry> first(ByteString prefix, Io io) throws IOException {
        return io.client().entries(prefix, ByteString.EMPTY, 1, read.consistency).entries().stream()
                .findFirst();
    }

    /** Completes a name that the catalog does not have. Only an edge knows the sites. */
    private List<ByteString> storedNames(String parameter, String name, Io io) throws IOException {
        String path = EdgeClient.query("/admin/names", parameter, name);
        return edge.client(io).json(path, AdminReply.Names.class).names().stream()
                .map(ByteString::utf8)
                .toList();
    }
}
