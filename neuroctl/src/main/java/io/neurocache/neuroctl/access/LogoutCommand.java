package io.neurocache.neuroctl.access;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.LoginFile;
import java.io.IOException;
import java.nio.file.Files;
import picocli.CommandLine.Command;

@Command(
        name = "logout",
        header = "Delete the saved login with its token.",
        footer = "neuroctl logout")
@Action.Offline
public final class LogoutCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        LoginFile file = io.settings().loginFile();
        if (!file.exists()) {
            throw CommandException.notFound("not logged in", "neuroctl settings shows what is set");
        }
        Files.delete(file.path());
        io.info("logged out; the token is valid until neuroctl token revoke");
    }
}
