package io.neurocache.edge.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import io.neurocache.base.Sha256;
import java.util.Base64;
import io.neurocache.edge.testing.Browser;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestCertificates;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real browser loads a redeployed script as a delta against its cached version. */
class DictionaryBrowserSlowIT {
    private static final String OLD = "/assets/app.3f2a1.js";
    private static final String NEW = "/assets/app.9b1c0.js";
    private static final String OLD_BY_QUERY = "/app.js?v=1";
    private static final String NEW_BY_QUERY = "/app.js?v=2";

    @TempDir Path folder;
    private FakeOrigin origin;
    private EdgeRig rig;

    /**
     * Returns a page that loads two scripts in turn and reports how many bytes that took. The browser checks the integrity of the second.
     *
     * @param probe another URL for which the browser offers the first script as a dictionary
     */
    private static String page(String before, String after, String probe) {
        byte[] hash = Sha256.of(DictionaryIT.bundle(2).getBytes(UTF_8));
        return """
        <!doctype html><title>test</title><script type="module">
        const load = (src, integrity = "") => new Promise((resolve, reject) => {
          const script = document.createElement("script");
          Object.assign(script, { src, integrity, onload: resolve, onerror: reject });
          document.head.append(script);
        });
        const bytes = src =>
          performance.getEntriesByName(new URL(src, location))[0].encodedBodySize;
        try {
          await load("%s");
          const before = bundleVersion;
          // The browser stores the dictionary in the background, so poll until it offers it.
          // A POST request is used because the origin receives all of its headers.
          let isOffered = false;
          while (!isOffered) {
            isOffered = await (await fetch("%s", { method: "POST" })).json();
          }
          await load("%s", "sha256-%s");
          fetch(`/result/${before}/${bundleVersion}/${bytes("%s")}/${bytes("%s")}`);
        } catch (error) {
          fetch("/result/failed");
        }
        </script>
        """
                .formatted(before, probe, after, Base64.getEncoder().encodeToString(hash), before, after);
    }

    private static String responseTo(Conversation.Request request) {
        if (request.method().equals("POST")) {
            return DictionaryIT.response(
                    "text/plain", String.valueOf(request.field("Available-Dictionary") != null));
        }
        String target = request.target();
        if (target.contains("app.")) {
            boolean isOld = target.equals(OLD) || target.equals(OLD_BY_QUERY);
            return DictionaryIT.response("text/javascript", DictionaryIT.bundle(isOld ? 1 : 2));
        }
        String page =
                target.equals("/query")
                        ? page(OLD_BY_QUERY, NEW_BY_QUERY, "/app.js?probe")
                        : page(OLD, NEW, "/assets/app.probe.js");
        return DictionaryIT.response("text/html", page);
    }

    @BeforeEach
    void start() throws Exception {
        origin =
                FakeOrigin.start(
                        FakeOrigin.each((request, with) -> with.send(responseTo(request))));
        Rule site =
                Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.COMPRESS, true);
        rig = EdgeRig.start(folder, new Routes(List.of(site)));
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
        origin.close();
    }

    /** Requests a version as another visitor does, and waits until it is compressed. */
    private void deploy(String path, int version) throws Exception {
        URI uri = URI.create("https://localhost:" + rig.port() + path);
        try (var client = HttpClient.newBuilder().sslContext(TestCertificates.trustAll()).build()) {
            client.send(
                    HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding());
        }
        Await.until(
                () -> rig.edge().counters().compressed.sum() == version, () -> "not compressed");
    }

    @ParameterizedTest
    @CsvSource({
        "CHROMIUM, /, " + OLD + ", " + NEW,
        "CHROMIUM, /query, " + OLD_BY_QUERY + ", " + NEW_BY_QUERY,
        "FIREFOX, /, " + OLD + ", " + NEW,
    })
    void browserLoadsARedeployedBundleInThreeKilobytes(
            Browser browser, String page, String before, String after) throws Exception {
        deploy(before, 1);
        deploy(after, 2);

        URI uri = URI.create("https://localhost:" + rig.port() + page);
        browser.visit(uri, folder.resolve("browser"), () -> !result().isEmpty());

        Matcher result = Pattern.compile("/result/1/2/(\\d+)/(\\d+)").matcher(result());
        assertTrue(result.matches(), result());
        assertTrue(Integer.parseInt(result.group(1)) > 30_000, result());
        assertTrue(
                Integer.parseInt(result.group(2)) < DictionaryIT.MAX_BYTES_ON_THE_WIRE, result());
    }

    private String result() {
        return origin.requests().stream()
                .map(Conversation.Request::target)
                .filter(target -> target.startsWith("/result"))
                .findFirst()
                .orElse("");
    }
}
