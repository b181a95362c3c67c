package io.neurocache.neuroctl.access;

import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "token list",
        header = "List the tokens. Their secrets are not stored.",
        footer = {"neuroctl token list", "neuroctl token list --json"})
public final class TokenListCommand implements Action {
    private record Token(String id, String scope, String ca, String created, String name) {
        static Token of(TokenList.Token token) {
            String created = Instant.ofEpochSecond(token.created()).toString();
            return new Token(
                    token.id(),
                    token.scope(),
                    "%.8s".formatted(token.authority()),
                    created,
                    token.name());
        }
    }

    @Override
    public void run(Io io) throws IOException {
        io.list(
                "tokens",
                Tokens.all(io).stream().map(Token::of).toList(),
                List.of("ID", "SCOPE", "CA", "CREATED", "NAME"),
                token ->
                        List.of(
                                token.id(),
                                token.scope(),
                                token.ca(),
                                token.created(),
                                token.name()));
    }
}
