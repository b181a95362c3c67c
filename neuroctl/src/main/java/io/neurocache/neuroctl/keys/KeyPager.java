package io.neurocache.neuroctl.keys;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.IoConsumer;
import io.neurocache.raft.ByteString;
import java.io.IOException;

/**
 * Reads keys page by page. Each page is a separate read, so concurrent changes may or may not be
 * visible. Immutable.
 *
 * @param prefix only keys with this prefix; empty for all
 * @param after only keys after this one; empty for all
 */
record KeyPager(ByteString prefix, ByteString after, boolean keysOnly, Consistency read) {

    /**
     * Passes up to {@code limit} keys to the consumer, in order.
     *
     * @return whether there are more
     */
    boolean forEach(RaftClient client, int limit, IoConsumer<Reply.Item> consumer)
            throws IOException {
        ByteString last = after;
        int left = limit;
        while (true) {
            int pageSize = Math.min(left, Limits.MAX_SCAN_ITEMS);
            Reply.Scanned page = client.scan(prefix, last, pageSize, keysOnly, read);
            for (Reply.Item item : page.items()) {
                consumer.accept(item);
            }
            left -= page.items().size();
            if (!page.more() || left <= 0 || page.items().isEmpty()) {
                return page.more();
            }
            last = page.items().getLast().key();
        }
    }
}
