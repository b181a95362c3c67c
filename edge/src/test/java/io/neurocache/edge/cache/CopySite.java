package io.neurocache.edge.cache;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.TestCopies;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** An HTTPS site with compression, whose files and origin a test of copies can change. */
final class CopySite implements AutoCloseable {
    static final String[] BROWSER = {"Accept-Encoding", "gzip, deflate, br, zstd"};

    final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::answer));
    VirtualEdge rig;

    /** How long the origin pauses in the middle of a body. */
    volatile Duration pause = Duration.ZERO;

    volatile boolean isChunked;
    volatile String cacheControl = "max-age=86400";

    private final Path folder;
    private final Map<String, File> files = new ConcurrentHashMap<>();

    private record File(String body, String headers) {}

    /** A response as the client has received it. */
    record Got(HttpResponse<byte[]> response) {
        String field(String name) {
            return String.join(", ", response.headers().allValues(name));
        }

        String coding() {
            return field("Content-Encoding");
        }

        int status() {
            return response.statusCode();
        }

        String body() {
            return TestCopies.text(response.body());
        }

        String decoded(String dictionary) throws IOException {
            return TestCopies.decode(coding(), body(), dictionary);
        }
    }

    CopySite(Path folder) throws IOException {
        this(folder, LruPolicy::new);
    }

    CopySite(Path folder, Function<ObjectWords, EvictionPolicy> policy) throws IOException {
        this.folder = folder;
        rig = VirtualEdge.startKeeping(folder, routes(rule(origin.address())), policy);
    }

    static Rule rule(OriginAddress origin) {
        return Rules.of(Glob.of("**"), List.of(origin)).with(RouteKey.COMPRESS, true);
    }

    private static Routes routes(Rule rule) {
        return new Routes(
                new HostMap<>(Map.of()), List.of(rule), List.of(AddressRange.parse("127.0.0.1")));
    }

    void use(Rule rule) {
        rig.edge().activate(routes(rule));
    }

    void restart() throws IOException {
        Routes routes = rig.edge().routes();
        rig.close();
        rig = VirtualEdge.start(folder, routes);
    }

    /** Publishes a file, which the origin sends for any query. */
    void put(String path, String body, String... headers) {
        files.put(path, new File(body, String.join("\r\n", headers) + "\r\n"));
    }

    void putScript(String path, String text, boolean isGzip) {
        if (isGzip) {
            putGzip(path, TestCopies.gzip(text));
        } else {
            put(path, text, "Content-Type: text/javascript", "ETag: \"1\"");
        }
    }

    /** Publishes a script with the headers that nginx gives it when it compresses. */
    void putGzip(String path, String encoded) {
        put(
                path,
                encoded,
                "Content-Type: text/javascript",
                "Content-Encoding: gzip",
                "Vary: Accept-Encoding",
                "ETag: W/\"1\"");
    }

    private void answer(Conversation.Request request, Conversation with) throws IOException {
        File file = Objects.requireNonNull(files.get(request.target().replaceAll("\\?.*", "")));
        String headers = "Cache-Control: " + cacheControl + "\r\n" + file.headers();
        if (request.field("If-None-Match") != null) {
            with.send("HTTP/1.1 304 Not Modified\r\n" + headers + "\r\n");
            return;
        }
        String body = file.body();
        String framing =
                isChunked ? "Transfer-Encoding: chunked" : "Content-Length: " + body.length();
        int half = body.length() / 2;
        with.send(
                "HTTP/1.1 200 OK\r\n" + headers + framing + "\r\n\r\n" + framed(body.substring(0, half)));
        if (pause.isPositive()) {
            with.pause(pause);
        }
        with.send(framed(body.substring(half)) + framed(""));
    }

    private String framed(String part) {
        return isChunked ? "%x\r\n%s\r\n".formatted(part.length(), part) : part;
    }

    Call begin(String path, String... fields) {
        return rig.begin("GET", path, "", with(fields, "X-Forwarded-Proto", "https"));
    }

    Got get(String path, String... fields) throws IOException {
        return new Got(begin(path, fields).bytes());
    }

    static String[] with(String[] fields, String... more) {
        return Stream.concat(Stream.of(fields), Stream.of(more)).toArray(String[]::new);
    }

    /** Returns the headers of a browser that has an earlier version of a script. */
    static String[] having(String dictionary) {
        return new String[] {
            "Accept-Encoding", "gzip, br, dcb",
            "Sec-Fetch-Site", "same-origin",
            "Available-Dictionary", TestCopies.offer(dictionary)
        };
    }

    @Override
    public void close() throws IOException {
        try (origin) {
            rig.releaseWorkers();
            rig.close();
        }
    }
}
