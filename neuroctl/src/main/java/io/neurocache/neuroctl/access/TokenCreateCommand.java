package io.neurocache.neuroctl.access;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeOption;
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
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "token create",
        header = "Create a token for all nodes, and print it.",
        customSynopsis = "--scope read|purge|admin [--name TEXT]",
        footer = {
            "neuroctl token create --scope purge --name \"deploy script\"",
            "neuroctl token create --scope read > /etc/prometheus/neurocache-token"
        })
public final class TokenCreateCommand implements Action {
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
        String secret =
                PREFIX
                        + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes)
                        + "."
                        + authority;
        String id = HexFormat.of().toHexDigits(random.nextInt());
        String scopeName = scope.name().toLowerCase(Locale.ROOT);
        String hash = HexFormat.of().formatHex(Sha256.of(secret));
        long now = Instant.now().getEpochSecond();
        Tokens.change(
                tokens ->
                        tokens.with(new TokenList.Token(id, scopeName, hash, authority, now, name)),
                io);
        io.data(new Created(id, scopeName, secret), List.of(secret));
        io.info("created token " + id + " with scope " + scopeName + "; it is not shown again");
        try {
            Tokens.awaitNodes(io);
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
                : new EdgeOption().client(io).json("/admin/session", AdminReply.Session.class).ca();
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
