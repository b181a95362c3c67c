package io.neurocache.neurod.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Sha256;
import java.util.Base64;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Imitates a bundled application. Each deployment changes one line of its script, which then gets a
 * new name. This class is thread-safe.
 */
final class Application {
    static final String PAGE = "/application.html";
    static final String DEPLOY = "/deploy";

    private static final int FUNCTIONS = 4_000;

    private final AtomicReference<Release> current = new AtomicReference<>(Release.of(1));

    /** A build of the script, with the hash by which a browser checks it. */
    private record Release(int number, String path, String integrity, Page script) {
        static Release of(int number) {
            var random = new SplittableRandom(1); // All releases have the same functions.
            var code = new StringBuilder("document.body.append('release " + number + "');\n");
            for (int i = 0; i < FUNCTIONS; i++) {
                code.append("function f" + i + "(e){return e+" + random.nextLong(1L << 50) + "}\n");
            }
            byte[] body = code.toString().getBytes(UTF_8);
            byte[] hash = Sha256.of(body);
            return new Release(
                    number,
                    "/assets/app." + HexFormat.of().formatHex(hash, 0, 8) + ".js",
                    "sha256-" + Base64.getEncoder().encodeToString(hash),
                    new Page("text/javascript", "public, max-age=31536000, immutable", body));
        }
    }

    DemoResponse page() {
        Release release = current.get();
        String html =
                "<!doctype html><script defer src=\"%s\" integrity=\"%s\"></script>\n"
                        .formatted(release.path(), release.integrity());
        return DemoResponse.text(200, DemoResponse.HTML, "no-store", html);
    }

    /** Returns the current release's script if it has the given path. */
    @Nullable Page scriptAt(String path) {
        Release release = current.get();
        return path.equals(release.path()) ? release.script() : null;
    }

    DemoResponse deploy() {
        Release next = current.updateAndGet(release -> Release.of(release.number() + 1));
        String text = "release " + next.number() + " is out, with one changed line\n";
        return DemoResponse.text(200, DemoResponse.PLAIN, "no-store", text);
    }
}
