package io.neurocache.neuroctl.access;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "token revoke",
        header = "Revoke a token on all nodes.",
        footer = {"neuroctl token list", "neuroctl token revoke 5f0c1a9e"})
public final class TokenRevokeCommand implements Action {
    @Parameters(paramLabel = "ID", description = "Id of the token, from token list.")
    String id = "";

    @Override
    public void run(Io io) throws IOException {
        if (Tokens.all(io).stream().noneMatch(token -> token.id().equals(id))) {
            throw CommandException.notFound(
                    "no token has the id " + id, "neuroctl token list lists the tokens");
        }
        Tokens.change(tokens -> tokens.without(id), io);
        Tokens.awaitNodes(io);
        io.info("revoked token " + id);
    }
}
