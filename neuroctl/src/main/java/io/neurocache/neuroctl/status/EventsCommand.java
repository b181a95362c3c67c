package io.neurocache.neuroctl.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "events",
        header = "Print what happens in the cluster, live, or what happened at some time.",
        footer = {
            "neuroctl events",
            "neuroctl events --since 14:00 --until 14:10",
            "neuroctl events --types purge,fill --since 10m --json"
        })
@Action.Timeout("30s") // A node may have to read through a day of events.
public final class EventsCommand implements Action {

    private static final String IMPORTANT =
            "election,leader,member,node-up,node-down,snap,purge,alert,annotation,reload,model,policy";

    private static final int FEW = 20;
    private static final int MAX_HISTORY = 100_000;

    /** Longer than the pauses between the comments in a quiet stream. */
    private static final int STREAM_TIMEOUT_MILLIS = 40_000;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");
    private static final DateTimeFormatter DAY_AND_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    @Option(
            names = "--types",
            paramLabel = "LIST",
            description =
                    "Such as leader,purge; \"all\" includes traffic. Default: what operators need.")
    String types = IMPORTANT;

    @Option(
            names = "--since",
            paramLabel = "WHEN",
            description =
                    "A time (14:05), how long ago (10m), or an event's id. Default: the last 20.")
    String since = "";

    @Option(
            names = "--until",
            paramLabel = "WHEN",
            description = "A time, how long ago, or now. Default: keep printing new events.")
    String until = "";

    @Option(
            names = "--record",
            paramLabel = "FILE",
            description = "Also write them to a recording, which the dashboard can replay.")
    @Nullable Path file;

    @Mixin final EdgeOption edge = new EdgeOption();

    /** The log indexes of the purges that were printed. */
    private final Set<String> purges = new HashSet<>();

    /** The last event's id in the journal of the edge; empty before the first. */
    private String last = "";

    private boolean hasPrinted;

    @Override
    public void run(Io io) throws IOException {
        if (!types.matches("[a-z,-]+")) {
            throw CommandException.usage("--types takes names such as leader,purge");
        }
        // A recording has everything, so that it can be replayed.
        String filter = types.equals("all") || file != null ? "" : "&types=" + types;
        boolean isId = since.matches("\\d{13,18}");
        long from = since.isEmpty() || isId ? 0 : millis(since);
        long to = until.isEmpty() ? Long.MAX_VALUE : millis(until);
        if (to < from) {
            to += Duration.ofDays(1).toMillis(); // A time of day that is still to come.
        }
        String range =
                isId
                        ? "&from=" + since
                        : "&limit=" + (since.isEmpty() && until.isEmpty() ? FEW : MAX_HISTORY);
        EdgeClient client = edge.client(io);
        try (Writer recording =
                file == null ? Writer.nullWriter() : Files.newBufferedWriter(file)) {
            record("{\"neurocache\":\"recording\",\"v\":1}", recording);
            try (BufferedReader lines = lines(client, "/wire/history?state=1" + range + filter)) {
                for (JsonNode event : history(lines, from, to, recording, io)) {
                    print(event, io);
                }
            }
            if (until.isEmpty()) {
                follow(client, filter, recording, io);
            } else if (!hasPrinted) {
                io.info("no such events; --types all includes traffic");
            }
        }
    }

    private static BufferedReader lines(EdgeClient client, String path) throws IOException {
        return new BufferedReader(
                new InputStreamReader(client.get(path).require(200).body(), UTF_8));
    }

    /**
     * Returns past events. For people they are in the order of their times, as the nodes report
     * them later. A recording needs the order of their ids.
     */
    private List<JsonNode> history(
            BufferedReader lines, long from, long to, Writer recording, Io io) throws IOException {
        List<JsonNode> events = new ArrayList<>();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            JsonNode event = Json.parse(line);
            long time = event.path("t").asLong();
            boolean isState = text(event, "type").equals("snapshot"); // where a replay begins
            if (isState || (time >= from && time <= to)) {
                record(line, recording);
                events.add(event);
            }
            last = text(event, "seq");
        }
        if (!io.format().isObject()) {
            events.sort(Comparator.comparingLong(event -> event.path("t").asLong()));
        }
        return events;
    }

    /** Prints new events until the connection ends. */
    private void follow(EdgeClient client, String filter, Writer recording, Io io)
            throws IOException {
        io.out().flush();
        String query = ((last.isEmpty() ? "" : "&after=" + last) + filter).replaceFirst("^&", "");
        try (BufferedReader lines =
                lines(client.withTimeout(STREAM_TIMEOUT_MILLIS), "/wire?" + query)) {
            String type = "";
            String id = "";
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("event: ")) {
                    type = line.substring(7);
                } else if (line.startsWith("id: ")) {
                    id = "\"seq\":" + line.substring(4) + ",";
                } else if (line.startsWith("data: {")) {
                    String json = "{" + id + "\"type\":\"" + type + "\"," + line.substring(7);
                    id = "";
                    record(json, recording);
                    print(Json.parse(json), io);
                    io.out().flush();
                }
            }
        }
        throw CommandException.tryLater(
                "the node ended the stream", "use --edge to select another one");
    }

    private static void record(String line, Writer recording) throws IOException {
        recording.append(line).append('\n').flush();
    }

    private void print(JsonNode event, Io io) throws IOException {
        String type = text(event, "type");
        List<String> wanted = List.of(types.split(","));
        if (!wanted.contains(type) && (!wanted.contains("all") || type.equals("snapshot"))) {
            return;
        }
        hasPrinted = true;
        if (io.format().isObject()) {
            io.out().line(event.toString());
            return;
        }
        if (type.equals("purge") && !purges.add(text(event, "index"))) {
            return; // Each edge reports it.
        }
        if (type.equals("alert") && text(event, "state").equals("changed")) {
            return; // Only its count has changed.
        }
        ZonedDateTime time =
                Instant.ofEpochMilli(event.path("t").asLong()).atZone(ZoneId.systemDefault());
        boolean isToday = time.toLocalDate().equals(LocalDate.now(ZoneId.systemDefault()));
        String when = time.format(isToday ? TIME : DAY_AND_TIME);
        io.out()
                .line(
                        "%s  n%-3s %-10s %s"
                                .formatted(when, text(event, "node"), type, describe(event)));
    }

    /** Describes an event, whose fields docs/reference/wire.schema.json defines. */
    static String describe(JsonNode event) throws IOException {
        return switch (text(event, "type")) {
            case "leader" ->
                    (text(event, "id").equals("0") ? "no leader" : "follows n" + text(event, "id"))
                            + ", term "
                            + text(event, "term");
            case "node-down" -> "n" + text(event, "id") + ": " + text(event, "reason");
            case "node-up" -> "n" + text(event, "id") + " at " + text(event, "addr");
            case "alert" ->
                    text(event, "state").equals("ended")
                            ? "over: " + text(event, "message")
                            : (text(event, "severity")
                                            + ": "
                                            + text(event, "message")
                                            + " "
                                            + text(event, "hint"))
                                    .strip();
            case "annotation" -> text(event, "text");
            case "reload" ->
                    event.path("ok").asBoolean()
                            ? "active: " + text(event, "changed")
                            : "failed, the old configuration stays: " + text(event, "error");
            case "purge" -> purge(event);
            default -> fields(Json.flatten(event));
        };
    }

    private static String text(JsonNode event, String field) {
        return event.path(field).asText("");
    }

    /** Only purges of keys count what they remove. */
    private static String purge(JsonNode event) {
        String scope = text(event, "scope");
        String names =
                event.path("names")
                        .valueStream()
                        .map(JsonNode::asText)
                        .collect(Collectors.joining(", "));
        return switch (scope) {
            case "all" -> "everything";
            case "keys" -> "keys " + names + ": " + text(event, "count") + " removed";
            default -> scope + " " + names;
        };
    }

    private static String fields(Map<String, String> values) {
        return values.entrySet().stream()
                .filter(each -> !each.getKey().matches("t|node|type|seq|src"))
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
    }

    /** Converts a time of day, a duration before now, or an ISO time, to milliseconds. */
    private static long millis(String text) throws CommandException {
        try {
            if (text.equals("now")) {
                return Instant.now().toEpochMilli();
            }
            if (text.matches("\\d{1,6}[smhd]")) {
                String iso = text.endsWith("d") ? "P" + text : "PT" + text;
                return Instant.now()
                        .minus(Duration.parse(iso.toUpperCase(Locale.ROOT)))
                        .toEpochMilli();
            }
            ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
            if (text.length() <= "14:05:30".length()) {
                ZonedDateTime time = now.with(LocalTime.parse(text));
                return (time.isAfter(now) ? time.minusDays(1) : time).toInstant().toEpochMilli();
            }
            return text.endsWith("Z")
                    ? Instant.parse(text).toEpochMilli()
                    : LocalDateTime.parse(text.replace(' ', 'T'))
                            .atZone(now.getZone())
                            .toInstant()
                            .toEpochMilli();
        } catch (DateTimeException e) {
            throw CommandException.usage(
                    "\"" + text + "\" is not a time such as 14:05, 10m or 2026-12-23T14:05");
        }
    }
}
