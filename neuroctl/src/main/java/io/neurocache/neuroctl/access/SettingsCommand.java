package io.neurocache.neuroctl.access;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.LoginFile;
import io.neurocache.neuroctl.command.Settings;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that show and change neuroctl's own settings. */
public sealed interface SettingsCommand extends Action {
    /**
     * The {@code login} command. It does not accept the token as an argument, because arguments are
     * visible to other users and are saved in the shell history.
     */
    @Command(
            name = "login",
            header = "Verify a token and save it, along with the node URLs, for later commands.",
            description = "The token is read from --token-file, NEURO_TOKEN, stdin or a prompt.\n",
            footer = {
                "neuroctl login https://a.example.com:8080,https://b.example.com:8080",
                "neuroctl login https://cache.example.com:8080 --ca ca.pem < token"
            })
    @Action.Offline
    final class Login implements SettingsCommand {
        @Parameters(
                paramLabel = "URL,...",
                description = "URL of a node. List several URLs for failover.")
        String urls = "";

        @Option(
                names = "--ca",
                paramLabel = "FILE",
                description =
                        "CA certificate to trust. Not needed for a public CA or the cluster's own"
                                + " CA.")
        @Nullable Path authority;

        @Override
        public void run(Io io) throws IOException {

            Map<Settings.Key, String> login =
                    new EnumMap<>(Map.of(Settings.Key.URL, urls, Settings.Key.TOKEN, token(io)));
            if (authority != null) {
                login.put(Settings.Key.CA, authority.toAbsolutePath().toString());
            }
            if (login.containsValue("")) {
                throw CommandException.usage("login requires a URL and a token");
            }
            Settings settings = io.settings().withLogin(login);
            EdgeClient node = EdgeClient.firstHealthy(List.of(urls.split(",", -1)), settings);
            String scope = node.json("/admin/session", AdminReply.Session.class).scope();
            settings.loginFile().write(login);
            io.info("logged in with scope " + scope + "; saved to " + settings.loginFile().path());
        }

        private static String token(Io io) throws IOException {
            String given = io.settings().givenToken();
            if (!given.isEmpty()) {
                return given;
            }
            Console console = io.terminals().in() ? System.console() : null;
            if (console != null) {
                char[] typed = console.readPassword("Token: ");
                return typed == null ? "" : new String(typed).strip();
            }
            var in = new BufferedReader(new InputStreamReader(io.in(), StandardCharsets.UTF_8));
            return Objects.requireNonNullElse(in.readLine(), "").strip();
        }
    }

    /** The {@code logout} command, which deletes the saved login without revoking its token. */
    @Command(
            name = "logout",
            header = "Delete the saved login, including its token.",
            footer = "neuroctl logout")
    @Action.Offline
    final class Logout implements SettingsCommand {
        @Override
        public void run(Io io) throws IOException {
            LoginFile file = io.settings().loginFile();
            if (!file.exists()) {
                throw CommandException.notFound(
                        "not logged in", "run neuroctl settings to see the current settings");
            }
            Files.delete(file.path());
            io.info("logged out; the token remains valid until you run neuroctl token revoke");
        }
    }

    /** The {@code settings} command, which shows the effective value of each setting. */
    @Command(
            name = "settings",
            header = "Show neuroctl's current settings and where they come from.",
            footer = "neuroctl settings")
    @Action.Offline
    final class Show implements SettingsCommand {
        @Override
        public void run(Io io) throws IOException {
            Map<String, String> fields = new LinkedHashMap<>();
            List<List<?>> rows = new ArrayList<>();
            rows.add(List.of("KEY", "VALUE", "SOURCE"));
            for (Settings.Key key : Settings.Key.values()) {
                Settings.Value value = io.settings().value(key);
                String text = key.show(value.text());
                rows.add(List.of(key.text(), text.isEmpty() ? "-" : text, value.origin()));
                fields.put(key.text(), text);
                fields.put(key.text() + "-source", value.origin());
            }
            io.table(fields, rows);
        }
    }
}
