package io.neurocache.cluster.protocol;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Random requests as JSON. Most are valid and include boundary values; some have a missing or
 * invalid field. This class is not thread-safe.
 */
public final class RandomRequests {
    private static final List<String> HASHES = List.of("00".repeat(32), "0f".repeat(32));

    /** Invalid or unusual values of fields. */
    private static final List<String> ODD =
            List.of(
                    "null",
                    "true",
                    "[]",
                    "{}",
                    "[[1]]",
                    "-1",
                    "0",
                    "1.5",
                    "1e400",
                    "9223372036854775807",
                    "9223372036854775808",
                    "-9223372036854775808",
                    "\"\"",
                    "\"\\u0000\"",
                    "\"\\ud800\"",
                    "\"" + "x".repeat(1025) + "\"",
                    "\"" + "y".repeat((16 << 10) + 1) + "\"");

    private static final List<String> TARGETS = List.of("keys", "tags", "prefix", "all");

    /** The fields of each operation; a question mark marks optional ones. */
    private static final Map<String, String> FIELDS =
            Map.ofEntries(
                    Map.entry("put", "key value client? seq?"),
                    Map.entry("del", "key client? seq?"),
                    Map.entry("cas", "key expect value client? seq?"),
                    Map.entry("get", "key read?"),
                    Map.entry("countWrites", "prefix?"),
                    Map.entry("scan", "prefix? after? limit? keysOnly? read?"),
                    Map.entry("purge", "target soft?"),
                    Map.entry("prefetch", "keys members?"),
                    Map.entry("drain", "member draining?"),
                    Map.entry("place", "member applied placed removed"),
                    Map.entry("supersede", "member placed"),
                    Map.entry(
                            "announce",
                            "member edge fingerprints draining? zone? cache_bytes? empty?"),
                    Map.entry("lease", "member holder applied found?"),
                    Map.entry("register", "member holder lease_ms stale_ms"),
                    Map.entry("fence", "member"),
                    Map.entry("pending", "index"),
                    Map.entry("status", ""),
                    Map.entry("members", ""),
                    Map.entry("addMember", "member raft edge? learner?"),
                    Map.entry("promoteMember", "member"),
                    Map.entry("removeMember", "member"),
                    Map.entry("transferLeader", "member?"),
                    Map.entry("snapshot", ""),
                    Map.entry("readSnapshot", "index offset"));

    /** All operations in a fixed order, including those that only servers may use. */
    private static final List<String> OPERATIONS = FIELDS.keySet().stream().sorted().toList();

    private final RandomGenerator random;
    private int lastPort;

    /** Creates requests that depend only on the generator. */
    public RandomRequests(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the next request, with this id. */
    public String next(long id) {
        String op = any(OPERATIONS);
        Stream<String> fields =
                Stream.of(Objects.requireNonNull(FIELDS.get(op)).split(" ", -1))
                        .filter(name -> !name.isEmpty());
        return Stream.concat(
                        Stream.of("\"id\":" + id, "\"op\":\"" + op + "\""),
                        fields.flatMap(this::field))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private Stream<String> field(String name) {
        String plain = name.equals("target") ? any(TARGETS) : name.replace("?", "");
        boolean isMissing = random.nextInt(name.endsWith("?") ? 2 : 50) == 0;
        String value = random.nextInt(25) == 0 ? any(ODD) : value(plain);
        return isMissing ? Stream.empty() : Stream.of("\"" + plain + "\":" + value);
    }

    private String value(String field) {
        return switch (field) {
            case "key", "after", "prefix" -> text(1024);
            case "holder", "lease_ms", "stale_ms" -> any(() -> "0", () -> "2", () -> "10200");
            case "value" -> any(() -> "\"\"", () -> "\"1\"", () -> text(3000));
            case "expect" -> any(() -> "null", () -> "\"1\"", () -> text(3000));
            case "client" -> any(() -> "\"c1\"", () -> "\"c2\"", () -> text(128));
            case "zone" -> text(63);
            case "seq", "cache_bytes" -> number(1);
            case "read" -> any(() -> "\"stale\"", () -> "\"linearizable\"");
            case "limit" -> any(() -> "1", () -> "10000");
            case "soft", "draining", "empty", "learner", "keysOnly" ->
                    String.valueOf(random.nextBoolean());
            case "all" -> "true";
            case "keys", "tags", "removed" -> list(() -> text(16 << 10));
            case "fingerprints" -> list(() -> "\"" + any(HASHES) + "\"");
            case "members", "found" -> list(() -> number(1));
            case "placed" -> any(this::placed, () -> list(this::placed));
            case "member" -> any(() -> "2147483647", () -> "" + (1 + random.nextInt(200)));
            // No two members may have the same address, so most get one of their own.
            case "raft", "edge" ->
                    any(() -> "\"127.0.0.1:" + ++lastPort + "\"", () -> "\"[::1]:6553\"");
            case "applied", "index", "offset" -> number(0);
            default -> throw new IllegalArgumentException("no such field: " + field);
        };
    }

    private String placed() {
        return "[%s,%s,\"%s\",%s,%d]"
                .formatted(
                        text(16 << 10),
                        number(0),
                        any(HASHES).substring(0, 8),
                        number(0),
                        random.nextInt(1 << 30));
    }

    private String list(Supplier<String> items) {
        return IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(_ -> items.get())
                .collect(Collectors.joining(",", "[", "]"));
    }

    private String number(long least) {
        return any(
                () -> "" + (least + random.nextInt(200)),
                () -> "" + least,
                () -> "" + (1L << random.nextInt(63)),
                () -> "" + (Long.MAX_VALUE - random.nextInt(70)));
    }

    /** Returns a text that is often short and sometimes close to the maximum length. */
    private String text(int most) {
        int length =
                switch (random.nextInt(8)) {
                    case 0 -> most;
                    case 1 -> most - 1;
                    case 2 -> Math.min(most, 1020 + random.nextInt(8));
                    default -> 1;
                };
        return "\"" + any(List.of("a", "b", "c", "~")).repeat(length) + "\"";
    }

    @SafeVarargs
    private <T> T any(Supplier<T>... all) {
        return all[random.nextInt(all.length)].get();
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
