package io.neurocache.neuroctl.access;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "settings",
        header = "Show neuroctl's active settings, and with --origin where each comes from.",
        footer = {"neuroctl settings", "neuroctl settings --origin"})
@Action.Offline
public final class SettingsCommand implements Action {
    @Option(
            names = "--origin",
            description = "Show the flag, variable or login that set each value.")
    boolean hasOrigin;

    @Override
    public void run(Io io) throws IOException {
        Map<String, String> fields = new LinkedHashMap<>();
        List<List<?>> rows = new ArrayList<>();
        rows.add(List.of("KEY", "VALUE", hasOrigin ? "ORIGIN" : ""));
        for (Settings.Key key : Settings.Key.values()) {
            Settings.Value value = io.settings().value(key);
            String text = key.show(value.text());
            rows.add(
                    List.of(
                            key.text(),
                            text.isEmpty() ? "-" : text,
                            hasOrigin ? value.origin() : ""));
            fields.put(key.text(), text);
            if (hasOrigin) {
                fields.put(key.text() + "-origin", value.origin());
            }
        }
        if (io.format().isObject()) {
            io.object(fields);
        } else {
            io.out().table(rows);
        }
    }
}
