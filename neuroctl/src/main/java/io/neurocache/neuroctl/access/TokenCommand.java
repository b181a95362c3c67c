package io.neurocache.neuroctl.access;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.client.CasResult;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Settings;
import io.neurocache.raft.auth.SharedSecret;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the tokens of the cluster, which are the value of one key. */
public sealed interface TokenCommand extends Action {
    /** How often a change is tried while others change the list. */
    int MAX_TRIES = 10;

    @Command(
            name = "token create",
            header = "Create a token for all nodes, and print it.",
            customSynopsis = "--scope read|purge|admin [--name TEXT]",
            footer = {
                "neuroctl token create --scope purge --name \"deploy script\"",
                "neuroctl token create --scope read > /etc/prometheus/neurocache-token"
            })
    final class Create implements TokenCommand {
        private static final int SECRET_BYTES = 32;
        private static final int MAX_NAME_CHARS = 100;

        /** Lets scanners for leaked secrets recognize a token. */
        private static final String PREFIX = "nc_";

        enum Scope {
            READ,
            PURGE,
            ADMIN
        }

        @Option(
                names = "--scope",
                required = true,
                paramLabel = "SCOPE",
                description =
                        "read: metrics, events, dashboard; purge: also purges; admin: everything.")
        Scope scope = Scope.READ;

        @Option(names = "--name", paramLabel = "TEXT", description = "What the token is for.")
        String name = "";

        private record Created(String id, String scope, String token) {}

        @Override
        public void run(Io io) throws IOException {
            if (name.length() > MAX_NAME_CHARS || name.chars().anyMatch(Character::isISOControl)) {
                throw CommandException.usage("--name takes up to 100 characters on one line");
            }
            String urls = urls(io);
            SecureRandom random = new SecureRandom();
            byte[] bytes = new byte[SECRET_BYTES];
            random.nextBytes(bytes);
            String authority = TokenList.authorityOf(authority(io));
            String base64 = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
            String secret = PREFIX + base64 + "." + authority;
            String id = HexFormat.of().toHexDigits(random.nextInt());
            String scopeName = scope.name().toLowerCase(Locale.ROOT);
            String hash = Sha256.hex(secret);
            long now = Instant.now().getEpochSecond();
            change(
                    tokens ->
                            tokens.with(
                                    new TokenList.Token(id, scopeName, hash, authority, now, name)),
                    io);
            io.data(new Created(id, scopeName, secret), List.of(secret));
            io.info("created token " + id + " with scope " + scopeName + "; it is not shown again");
            try {
                awaitNodes(io);
            } catch (RaftClientException e) {
                io.info("some nodes do not accept it yet: " + e.getMessage());
            }
            io.info("to use it on another machine: neuroctl login " + urls);
        }

        /** Returns the hash of the cluster's CA, by which neuroctl later recognizes the nodes. */
        private static String authority(Io io) throws IOException {
            Optional<SharedSecret> secret = io.settings().secret();
            return io.config().relay() == null && secret.isPresent()
                    ? secret.get().authority().hash()
                    : io.edge().json("/admin/session", AdminReply.Session.class).ca();
        }

        /** Returns the URLs of this login, or else those of the members. */
        private static String urls(Io io) throws IOException {
            String own = io.settings().value(Settings.Key.URL).text();
            String members =
                    io.edges().stream()
                            .map(edge -> "https://" + edge.replace("0.0.0.0:", "HOST:"))
                            .collect(Collectors.joining(","));
            return own.isEmpty() ? members : own;
        }
    }

    @Command(
            name = "token list",
            header = "List the tokens. Their secrets are not stored.",
            footer = {"neuroctl token list", "neuroctl token list --json"})
    final class Ls implements TokenCommand {
        private record Token(String id, String scope, String ca, String created, String name) {
            static Token of(TokenList.Token token) {
                String created = Instant.ofEpochSecond(token.created()).toString();
                String ca = "%.8s".formatted(token.authority());
                return new Token(token.id(), token.scope(), ca, created, token.name());
            }
        }

        @Override
        public void run(Io io) throws IOException {
            io.list(
                    "tokens",
                    all(io).stream().map(Token::of).toList(),
                    "ID,SCOPE,CA,CREATED,NAME",
                    each -> List.of(each.id, each.scope, each.ca, each.created, each.name));
        }
    }

    @Command(
            name = "token revoke",
            header = "Revoke a token on all nodes.",
            footer = {"neuroctl token list", "neuroctl token revoke 5f0c1a9e"})
    final class Revoke implements TokenCommand {
        @Parameters(paramLabel = "ID", description = "Id of the token, from token list.")
        String id = "";

        @Override
        public void run(Io io) throws IOException {
            if (all(io).stream().noneMatch(token -> token.id().equals(id))) {
                throw CommandException.notFound(
                        "no token has the id " + id, "neuroctl token list lists the tokens");
            }
            change(tokens -> tokens.without(id), io);
            awaitNodes(io);
            io.info("revoked token " + id);
        }
    }

    private static List<TokenList.Token> all(Io io) throws IOException {
        return TokenList.of(stored(io)).tokens();
    }

    private static Content stored(Io io) throws IOException {
        return io.client()
                .get(TokenList.KEY, Consistency.LINEARIZABLE)
                .<Content>map(found -> new Content.Value(found.value()))
                .orElseGet(Content.Absent::new);
    }

    /** Changes the list, again if another client changes it at the same time. */
    private static void change(UnaryOperator<TokenList> change, Io io) throws IOException {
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
    private static void awaitNodes(Io io) throws IOException {
        Reply.Purged purge =
                io.client().purge(EdgeRequest.Purge.Target.KEYS, List.of(TokenList.KEY), false);
        for (Reply.PendingNode pending : purge.pending()) {
            io.info(
                    "n%s has not replied: it uses the old tokens until it does"
                            .formatted(pending.node()));
        }
    }
}
