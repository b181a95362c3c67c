package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.cluster.client.CasResult;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.TokenList;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;

/** The commands for access tokens. Safe from any thread. */
final class TokenCommands {
    private static final int ID_BYTES = 4;
    private static final int SECRET_BYTES = 32;
    private static final int MAX_NAME = 100;
    private static final int MAX_TRIES = 10;

    /** Lets scanners for leaked secrets recognize a token. */
    private static final String PREFIX = "nc_";

    private TokenCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        """
                        Create a token for HTTP requests to all nodes, and print it.

                        Usage: neuroctl token create --scope read|purge|admin [--name TEXT]

                        Examples:
                          neuroctl token create --scope purge --name "deploy script"
                          neuroctl token create --scope read > /etc/prometheus/neurocache-token

                        Options:
                          --scope SCOPE          read: metrics, events, dashboard; purge: also purges; admin: everything.
                          --name TEXT            What the token is for.
                        """,
                        TokenCommands::create),
                new Command(
                        """
                        List the tokens. Their secrets are not stored.

                        Usage: neuroctl token list

                        Examples:
                          neuroctl token list
                          neuroctl token list --json
                        """,
                        TokenCommands::list),
                new Command(
                        """
                        Revoke a token on all nodes.

                        Usage: neuroctl token revoke ID

                        Examples:
                          neuroctl token list
                          neuroctl token revoke 5f0c1a9e

                        Arguments:
                          ID                     Id of the token, from token list.
                        """,
                        TokenCommands::revoke),
                ClusterCertificates.COMMAND,
                ReportCommands.CERTIFICATES);
    }

    private static int create(Arguments arguments, Io io) throws IOException {
        String scope = arguments.value("--scope");
        String name = arguments.value("--name");
        if (!List.of("read", "purge", "admin").contains(scope)) {
            throw arguments.usage("--scope must be read, purge or admin");
        }
        if (name.length() > MAX_NAME || name.chars().anyMatch(Character::isISOControl)) {
            throw arguments.usage("--name takes up to 100 characters on one line");
        }
        SecureRandom random = new SecureRandom();
        byte[] id = new byte[ID_BYTES];
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(id);
        random.nextBytes(secret);
        String text = PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
        String hash = HexFormat.of().formatHex(PredictCommands.sha256(text.getBytes(US_ASCII)));
        long now = Instant.now().getEpochSecond();
        TokenList.Token token =
                new TokenList.Token(HexFormat.of().formatHex(id), scope, hash, now, name);
        change(tokens -> tokens.with(token), io);
        if (io.format().isObject()) {
            io.object(
                    new JsonObject().put("id", token.id()).put("scope", scope).put("token", text));
        } else {
            io.out().line(text);
        }
        io.info("created token " + token.id() + " with scope " + scope + "; it is not shown again");
        try {
            awaitNodes(io);
        } catch (RaftClientException e) {
            io.info("some nodes do not accept it yet: " + e.getMessage());
        }
        return ExitCode.OK;
    }

    private static int list(Arguments arguments, Io io) throws IOException {
        List<List<String>> rows = new ArrayList<>();
        List<JsonObject> objects = new ArrayList<>();
        rows.add(List.of("ID", "SCOPE", "CREATED", "NAME"));
        for (TokenList.Token token : TokenList.of(stored(io)).tokens()) {
            String created = Instant.ofEpochSecond(token.created()).toString();
            rows.add(List.of(token.id(), token.scope(), created, token.name()));
            objects.add(
                    new JsonObject()
                            .put("id", token.id())
                            .put("scope", token.scope())
                            .put("created", created)
                            .put("name", token.name()));
        }
        switch (io.format()) {
            case JSON, YAML -> io.object(new JsonObject().put("tokens", objects));
            case NAME -> io.out().lines(rows.stream().skip(1).map(List::getFirst).toList());
            case TABLE, RAW -> io.out().table(rows);
        }
        return ExitCode.OK;
    }

    private static int revoke(Arguments arguments, Io io) throws IOException {
        String id = arguments.at(0);
        if (TokenList.of(stored(io)).tokens().stream().noneMatch(token -> token.id().equals(id))) {
            throw CommandException.notFound(
                    "no token has the id " + id, "neuroctl token list lists the tokens");
        }
        change(tokens -> tokens.without(id), io);
        awaitNodes(io);
        io.info("revoked token " + id);
        return ExitCode.OK;
    }

    private static Content stored(Io io) throws IOException {
        return io.client()
                .get(TokenList.KEY, Consistency.LINEARIZABLE)
                .<Content>map(found -> new Content.Value(found.value()))
                .orElseGet(Content.Absent::new);
    }

    /** Changes the list, again if somebody else changes it at the same time. */
    private static void change(UnaryOperator<TokenList> change, Io io) throws IOException {
        for (int i = 0; i < MAX_TRIES; i++) {
            Content old = stored(io);
            TokenList changed = change.apply(TokenList.of(old));
            if (changed.tokens().size() > TokenList.MAX_TOKENS) {
                throw new CommandException(
                        ExitCode.FAILED,
                        "there are already " + TokenList.MAX_TOKENS + " tokens",
                        "neuroctl token revoke ID removes one");
            }
            if (io.client().cas(TokenList.KEY, old, changed.stored())
                    instanceof CasResult.Swapped) {
                return;
            }
        }
        throw new CommandException(
                ExitCode.TRY_LATER, "others keep changing the tokens", "try again in a moment");
    }

    /** Waits until all nodes use what was written, and names those that do not. */
    private static void awaitNodes(Io io) throws IOException {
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
