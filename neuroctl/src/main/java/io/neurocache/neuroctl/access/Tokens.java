package io.neurocache.neuroctl.access;

import io.neurocache.cluster.client.CasResult;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads and changes the tokens of the cluster, which are the value of one key. */
final class Tokens {
    private static final int MAX_TRIES = 10;

    private Tokens() {}

    static List<TokenList.Token> all(Io io) throws IOException {
        return TokenList.of(stored(io)).tokens();
    }

    private static Content stored(Io io) throws IOException {
        return io.client()
                .get(TokenList.KEY, Consistency.LINEARIZABLE)
                .<Content>map(found -> new Content.Value(found.value()))
                .orElseGet(Content.Absent::new);
    }

    /** Changes the list, again if another client changes it at the same time. */
    static void change(UnaryOperator<TokenList> change, Io io) throws IOException {
        for (int i = 0; i < MAX_TRIES; i++) {
            Content old = stored(io);
            TokenList changed = change.apply(TokenList.of(old));
            if (changed.tokens().size() > TokenList.MAX_TOKENS) {
                throw CommandException.failed(
                        "there are already " + TokenList.MAX_TOKENS + " tokens",
                        "neuroctl token revoke ID removes one");
            }
            if (io.client().cas(TokenList.KEY, old, changed.stored())
                    instanceof CasResult.Swapped) {
                return;
            }
        }
        throw CommandException.tryLater("others keep changing the tokens", "try again in a moment");
    }

    /** Waits until all nodes use what was written, and names those that do not. */
    static void awaitNodes(Io io) throws IOException {
        Reply.Purged purge =
                io.client().purge(EdgeRequest.Purge.Target.KEYS, List.of(TokenList.KEY), false);
        for (Reply.PendingNode pending : purge.pending()) {
            io.info(
                    "n"
                            + pending.node()
                            + " has not replied: it uses the old tokens until it does");
        }
    }
}
