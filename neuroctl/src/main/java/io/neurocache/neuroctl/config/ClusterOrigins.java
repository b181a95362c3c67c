package io.neurocache.neuroctl.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Reads and updates the cluster-wide origins.yaml through a node's {@code /admin/config} endpoint.
 * The {@code config} and {@code site} commands are built on this class.
 */
record ClusterOrigins(EdgeClient edge, Io io) {
    static final String PATH = "/admin/config";

    /** One version of the file. Version 0 is the node's own file or arguments. */
    record Version(@JsonProperty("version") long number, String text) {}

    /** Fetches the given version, or the current version if {@code number} is empty. */
    Version get(String number) throws IOException {
        String path = number.isEmpty() ? PATH : EdgeClient.query(PATH, "version", number);
        return version(edge.get(path));
    }

    private static Version version(EdgeClient.Response response) throws IOException {
        String tag = response.require(200).field("ETag", "").replace("\"", "");
        return new Version(Long.parseLong(tag), response.text());
    }

    /**
     * Asks the node to add, change or remove a site in the current version, and then activates the
     * result.
     */
    void edit(String... parameters) throws IOException {
        Version edited = version(valid(edge.get(EdgeClient.query(PATH, parameters))));
        AdminReply.ConfigChecked checked = check(edited.text(), edited);
        if (!checked.file().isEmpty() && checked.refusal().isEmpty()) {
            confirmActive(checked.file());
        } else {
            show(checked);
            activate(edited.text(), edited);
        }
    }

    /**
     * Reloads a file that already contains the requested change, because the node may have rejected
     * the file or not have read it yet.
     */
    private void confirmActive(String file) throws IOException {
        String message = file + " already contains this change";
        EdgeClient.Response response = edge.post("/admin/reload", "").require(200, 400);
        if (response.status() != 200) {
            throw CommandException.failed(
                    message + ", but the node could not apply the whole file",
                    response.text().strip());
        }
        io.info(message);
    }

    /**
     * Validates a file on a node and prints the changes that it would make. Unless {@code isDryRun}
     * is true, the file is then activated.
     */
    void submit(Path file, boolean isDryRun) throws IOException {
        String text;
        try {
            text = Files.readString(file);
        } catch (CharacterCodingException e) {
            throw CommandException.usage(file + " is not valid UTF-8", "save it as UTF-8");
        }
        Version current = get("");
        AdminReply.ConfigChecked checked = check(text, current);
        if (isDryRun) {
            showChanges(checked);
            showDropped(checked);
            if (!checked.refusal().isEmpty()) {
                io.info(checked.refusal());
            }
            io.info("the file is valid; nothing was changed");
        } else {
            replace(text, current, checked);
        }
    }

    /** Reactivates an earlier version and prints the resulting changes. */
    void rollBack(String number) throws IOException {
        Version current = get("");
        Version earlier = get(number);
        replace(earlier.text(), current, check(earlier.text(), current));
    }

    /**
     * Activates a whole file. Its author may not know of an access rule that was added meanwhile,
     * so someone at a terminal is asked before that rule is dropped.
     */
    private void replace(String text, Version base, AdminReply.ConfigChecked checked)
            throws IOException {
        show(checked);
        if (checked.droppedAccess().isEmpty() || !io.mayAsk()) {
            showDropped(checked);
        } else {
            io.confirm("the change would drop " + String.join(", ", checked.droppedAccess()));
        }
        activate(text, base);
    }

    private void showDropped(AdminReply.ConfigChecked checked) throws IOException {
        for (String rule : checked.droppedAccess()) {
            io.info("warning: this drops the access rule " + rule);
        }
    }

    /** Prints the changes, or fails if they cannot be made through the API. */
    private void show(AdminReply.ConfigChecked checked) throws IOException {
        if (!checked.refusal().isEmpty()) {
            throw offerPatch(checked);
        }
        showChanges(checked);
    }

    private AdminReply.ConfigChecked check(String text, Version base) throws IOException {
        return AdminJson.read(put(text, base, "?dry-run=true"), AdminReply.ConfigChecked.class);
    }

    private void showChanges(AdminReply.ConfigChecked checked) throws IOException {
        for (String line : checked.changes()) {
            io.info(line);
        }
        for (String warning : checked.warnings()) {
            io.info("warning: " + warning);
        }
    }

    /**
     * Returns the error for a change that the node has rejected. If the node supplied a patch, this
     * method prints it first.
     */
    private CommandException offerPatch(AdminReply.ConfigChecked checked) throws IOException {
        if (io.format().isObject()) {
            io.object(checked);
        } else {
            io.out().text(checked.patch());
        }
        return CommandException.failed(
                checked.refusal(),
                checked.patch().isEmpty()
                        ? "nothing was changed; run this command on that node to get a patch"
                        : "nothing was changed; to edit the file, pipe this command's output into:"
                                + " patch "
                                + checked.file());
    }

    /**
     * Replaces {@code base} with the new text on all nodes and prints each node's result. The
     * command fails if any node cannot use the new version.
     */
    private void activate(String text, Version base) throws IOException {
        AdminReply.ConfigApplied applied =
                AdminJson.read(put(text, base, ""), AdminReply.ConfigApplied.class);
        boolean isActive = applied.nodes().stream().allMatch(node -> node.problem().isEmpty());
        if (io.format().isObject()) {
            io.object(applied);
        } else {
            io.info(
                    "version "
                            + applied.version()
                            + (isActive
                                    ? " is active"
                                    : " was saved, but is not fully active on all nodes"));
            for (AdminReply.ConfigOutcome node : applied.nodes()) {
                String outcome = node.problem().isEmpty() ? "ok" : node.problem();
                io.out().line("n" + node.node() + ": " + outcome);
            }
        }
        if (!isActive) {
            throw CommandException.silent(ExitCode.FAILED);
        }
    }

    private String put(String text, Version base, String query) throws IOException {
        Map<String, String> fields = Map.of("If-Match", "\"" + base.number() + "\"");
        var body = new ByteArrayInputStream(text.getBytes(UTF_8));
        return valid(edge.put(PATH + query, fields, body)).text();
    }

    private static EdgeClient.Response valid(EdgeClient.Response response) throws IOException {
        if (response.status() == 400 || response.status() == 409) {
            throw CommandException.failed(response.text().strip(), "no node was changed");
        }
        return response.require(200, 202);
    }
}
