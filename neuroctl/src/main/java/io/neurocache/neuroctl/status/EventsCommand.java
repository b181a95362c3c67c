package io.neurocache.neuroctl.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Quantities;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Json;
import io.neurocache.neuroctl.command.Output;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * The {@code events} command, which prints past events and then streams new ones. By default it
 * reads the archive, a 90-day history of incidents and changes. With {@code --journal}, it reads
 * the debug events from the last few minutes instead.
 */
@Command(
        name = "events",
        header = "Print incidents, purges, deployments and changes, live or from the last 90 days.",
        footer = {
            "neuroctl events",
            "neuroctl events --since 22:00 --until 06:00",
            "neuroctl events --types incident --since 30d --until now --json",
            "neuroctl events --journal --types election,vote"
        })
public final class EventsCommand implements Action.OnEdge {

    private static final String ARCHIVED = "archived";
    private static final long NEVER = 1L << 59;
    private static final int FEW = 20;
    private static final int MAX_ENTRIES = 4_000;

    /**
     * The read timeout for the event stream. It must be longer than the interval between the
     * keep-alive comments that the node sends on an idle stream.
     */
    private static final int STREAM_TIMEOUT_MILLIS = 40_000;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    @Option(
            names = "--types",
            paramLabel = "LIST",
            description =
                    "Types to show: incident, purge, deploy, config, leader or cluster. With"
                            + " --journal, use debug event types.")
    String types = "";

    @Option(
            names = "--journal",
            description = "Print the debug events from the last few minutes instead.")
    boolean isJournal;

    @Option(
            names = "--since",
            paramLabel = "WHEN",
            description =
                    "Start time, either absolute (14:05) or relative (10m). Default: the last 20"
                            + " events.")
    String since = "";

    @Option(
            names = "--until",
            paramLabel = "WHEN",
            description =
                    "End time, in the same format as --since, or \"now\". Default: keep printing"
                            + " new events.")
    String until = "";

    @Option(
            names = "--record",
            paramLabel = "FILE",
            description = "Also record the debug events to a file that the dashboard can replay.")
    @Nullable Path file;

    /**
     * The most recently seen state of each archive entry by ID, which is used to suppress
     * duplicates.
     */
    private final SequencedMap<String, JsonNode> printed = new LinkedHashMap<>();

    /**
     * The sequence number of the last journal event that was read, or an empty string if no event
     * has been read.
     */
    private String last = "";

    @Override
    public void run(Io io) throws IOException {
        if (!types.matches("[a-z,-]*")) {
            throw CommandException.usage(
                    "--types takes a comma-separated list such as incident,purge");
        }
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        long from = since.isEmpty() ? 0 : instant(since, now).toEpochMilli();
        long to = until.isEmpty() ? NEVER : end(until, from, now).toEpochMilli();
        if (to < from) {
            throw CommandException.usage("--until " + until + " is earlier than --since " + since);
        }
        // Request all event types when recording, because a replay needs all of them.
        String filter = "types=" + (file != null ? "" : isJournal ? types : ARCHIVED);
        EdgeClient client = io.edge();
        try (Writer recording =
                file == null ? Writer.nullWriter() : Files.newBufferedWriter(file)) {
            record("{\"neurocache\":\"recording\",\"v\":1}", recording);
            // Read the journal before the archive, so that the live stream resumes from this point
            // and misses no changes.
            List<JsonNode> journal = journal(client, filter, to, recording);
            if (isJournal) {
                for (JsonNode event : journal) {
                    if (event.path("t").asLong(0) >= from) {
                        printJournal(event, io);
                    }
                }
            } else {
                printArchive(client, from, to, io);
            }
            if (until.isEmpty()) {
                follow(client, filter, recording, io);
            }
        }
    }

    private void printArchive(EdgeClient client, long from, long to, Io io) throws IOException {
        int limit = since.isEmpty() && until.isEmpty() ? FEW : MAX_ENTRIES;
        String path =
                "/admin/events?kinds=" + types + "&from=" + from + "&to=" + to + "&limit=" + limit;
        JsonNode page = Json.parse(client.text(path));
        if (page.path("events").isEmpty()) {
            io.info("no matching events");
        } else if (page.path("more").asBoolean(false) && limit == MAX_ENTRIES) {
            io.info(
                    "showing only the last "
                            + limit
                            + " events; use --until or --types to see earlier events");
        }
        for (JsonNode entry : page.path("events").valueStream().toList().reversed()) {
            printEntry(entry, io);
        }
    }

    private static BufferedReader lines(EdgeClient client, String path) throws IOException {
        return new BufferedReader(
                new InputStreamReader(client.get(path).require(200).body(), UTF_8));
    }

    /**
     * Fetches the journal events up to the time {@code to}, writes them to the recording and
     * returns them.
     */
    private List<JsonNode> journal(EdgeClient client, String filter, long to, Writer recording)
            throws IOException {
        List<JsonNode> events = new ArrayList<>();
        try (BufferedReader lines = lines(client, "/wire/history?" + filter)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode event = Json.parse(line);
                if (event.path("t").asLong(0) <= to) {
                    record(line, recording);
                    events.add(event);
                }
                last = text(event, "seq");
            }
        }
        return events;
    }

    /** Prints new events until the connection ends. */
    private void follow(EdgeClient client, String filter, Writer recording, Io io)
            throws IOException {
        io.out().flush();
        String query = filter + (last.isEmpty() ? "" : "&after=" + last);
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
                    if (isJournal) {
                        printJournal(Json.parse(json), io);
                    } else if (type.equals(ARCHIVED)) {
                        printEntry(Json.parse(json), io);
                    }
                    io.out().flush();
                }
            }
        }
        throw CommandException.tryLater(
                "the node closed the event stream", "use --edge to select another node");
    }

    private static void record(String line, Writer recording) throws IOException {
        recording.append(line).append('\n').flush();
    }

    private boolean isWanted(String type) {
        return types.isEmpty() || List.of(types.split(",")).contains(type);
    }

    private void printJournal(JsonNode event, Io io) throws IOException {
        String type = text(event, "type");
        if (isWanted(type) && !type.equals("snapshot")) {
            String fields =
                    event.propertyStream()
                            .filter(each -> !each.getKey().matches("t|node|type|seq|src"))
                            .map(each -> each.getKey() + "=" + each.getValue())
                            .collect(Collectors.joining(" "));
            print(event, "t", "n%-3s %-10s %s".formatted(text(event, "node"), type, fields), io);
        }
    }

    /**
     * Prints an archive entry unless it has already been printed. An incident is printed a second
     * time when it ends.
     */
    private void printEntry(JsonNode entry, Io io) throws IOException {
        JsonNode before = printed.putLast(text(entry, "id"), entry);
        if (printed.size() > MAX_ENTRIES) {
            printed.pollFirstEntry();
        }
        boolean isRepeat =
                before != null
                        && before.path("open").equals(entry.path("open"))
                        && (entry.path("open").asBoolean(false)
                                || entry.path("since").asLong(0) <= before.path("until").asLong(0));
        if (!isRepeat && isWanted(text(entry, "kind"))) {
            print(entry, "since", "%-8s  %s".formatted(text(entry, "kind"), describe(entry)), io);
        }
    }

    private static String describe(JsonNode entry) {
        String text = text(entry, "text");
        String note = text(entry, "note");
        if (!text(entry, "kind").equals("incident")) {
            return note.isEmpty() ? text : text + " (" + note + ")";
        }
        long errors = entry.path("errors").asLong(0);
        String got = " Visitors got " + errors + (errors == 1 ? " error." : " errors.");
        String ended =
                entry.path("interrupted").asBoolean(false) ? " Last reported at " : " Ended at ";
        String until = ended + time(entry.path("until").asLong(0)) + ".";
        String end = entry.path("open").asBoolean(false) ? " Still ongoing. " + note : until;
        var nodes = entry.path("nodes").valueStream().map(id -> "n" + id).toList();
        return text
                + (errors == 0 ? "" : got)
                + end
                + " (seen by "
                + String.join(", ", nodes)
                + ")";
    }

    private static void print(JsonNode event, String timeField, String text, Io io)
            throws IOException {
        String line = time(event.path(timeField).asLong(0)) + "  " + Output.printable(text);
        io.out().line(io.format().isObject() ? event.toString() : line);
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()).format(TIME);
    }

    private static String text(JsonNode event, String field) {
        return event.path(field).asString("");
    }

    /**
     * Parses the end of a period. A time of day that would precede the start of the period refers
     * to the following day.
     */
    static Instant end(String text, long startMillis, ZonedDateTime now) throws CommandException {
        Instant end = instant(text, now);
        return end.toEpochMilli() < startMillis && isTimeOfDay(text)
                ? end.atZone(now.getZone()).plusDays(1).toInstant()
                : end;
    }

    private static boolean isTimeOfDay(String text) {
        return text.contains(":") && text.length() <= "14:05:30".length();
    }

    /**
     * Parses "now", a time of day, a duration that counts back from now, or an ISO 8601 timestamp.
     */
    private static Instant instant(String text, ZonedDateTime now) throws CommandException {
        try {
            if (text.equals("now")) {
                return now.toInstant();
            }
            // Every date and time of day has a hyphen or a colon.
            if (text.matches("[\\d.][^:-]*")) {
                return now.toInstant().minus(Quantities.parseDuration(text));
            }
            if (isTimeOfDay(text)) {
                ZonedDateTime time = now.with(LocalTime.parse(text));
                return (time.isAfter(now) ? time.minusDays(1) : time).toInstant();
            }
            DateTimeFormatter iso = DateTimeFormatter.ISO_DATE_TIME.withZone(now.getZone());
            return iso.parse(text.replace(' ', 'T'), Instant::from);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("invalid time \"" + text + "\": " + e.getMessage());
        } catch (DateTimeException e) {
            throw CommandException.usage(
                    "invalid time \""
                            + text
                            + "\": expected a value such as 14:05, 10m or 2026-12-23T14:05");
        }
    }
}
