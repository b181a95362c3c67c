package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Browser;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.neurod.images.SampleImages;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks a real node with {@code images: on}, its converter process, and real browsers. */
class ImagesSlowIT {
    private static final Map<String, byte[]> IMAGES = SampleImages.all();

    /**
     * Draws each image and its unconverted twin on a colored background. It reports a line with the
     * name, whether the sizes match, the mean difference of a channel, and the bytes that the img
     * element and fetch() have received. It then downloads an image that it has displayed.
     */
    private static final String PAGE =
            """
            <!doctype html><title>images</title><a download href="/photo.jpg"></a>
            <script type="module">
            async function draw(src) {
              const image = Object.assign(new Image(), { src });
              await image.decode();
              const canvas = new OffscreenCanvas(image.naturalWidth, image.naturalHeight);
              const context = canvas.getContext("2d");
              context.fillStyle = "teal";
              context.fillRect(0, 0, canvas.width, canvas.height);
              context.drawImage(image, 0, 0);
              return context.getImageData(0, 0, canvas.width, canvas.height);
            }
            const lines = [];
            for (const name of "%s".split(" ")) {
              const [copy, original] = [await draw("/" + name), await draw("/original/" + name)];
              const sum = copy.data.reduce((sum, x, i) => sum + Math.abs(x - original.data[i]), 0);
              const shown = performance.getEntriesByName(new URL(name, location))[0].encodedBodySize;
              const fetched = (await (await fetch(name)).blob()).size;
              const isSameSize = copy.width === original.width && copy.height === original.height;
              lines.push([name, isSameSize, sum / copy.data.length * 4 / 3, shown, fetched].join(" "));
            }
            document.querySelector("a").click();
            fetch("/report", { method: "POST", body: lines.join("\\n") });
            </script>
            """
                    .formatted(String.join(" ", IMAGES.keySet()));

    @TempDir Path folder;
    private FakeOrigin origin;
    private NeurodProcess node;

    private static byte[] original(String path) {
        byte[] image = Objects.requireNonNull(IMAGES.get(path.substring(path.lastIndexOf('/') + 1)));
        return path.startsWith("/truncated/") ? Arrays.copyOf(image, image.length / 2) : image;
    }

    private static void respond(Conversation.Request request, Conversation with) throws IOException {
        String path = request.target();
        boolean isImage = path.endsWith(".jpg") || path.endsWith(".png");
        byte[] body = isImage ? original(path) : PAGE.getBytes(UTF_8);
        with.send(
                "HTTP/1.1 200 OK\r\nContent-Type: %s\r\nCache-Control: max-age=3600%s\r\n"
                                .formatted(
                                        isImage ? (path.endsWith(".png") ? "image/png" : "image/jpeg") : "text/html",
                                        path.startsWith("/original/") ? ", no-transform" : "")
                        + "ETag: \"1\"\r\nContent-Length: %d\r\n\r\n".formatted(body.length));
        with.send(body);
    }

    @BeforeAll
    static void needLibvips() throws InterruptedException {
        SampleImages.assumeLibvips();
    }

    @BeforeEach
    void start() throws IOException {
        origin = FakeOrigin.start(FakeOrigin.each(ImagesSlowIT::respond));
        Path routes = NeurodProcess.origins(folder, origin.address(), "images: on");
        node =
                NeurodProcess.start(
                        folder.resolve("data"), "--slab-size", "16m", "--origins", routes.toString());
    }

    @AfterEach
    void stop() {
        node.close();
        origin.close();
    }

    /** Requests an image as a browser does, and returns whether it arrives as AVIF. */
    private boolean isConverted(String path) {
        String[] fields = {"Accept", "image/avif", "Sec-Fetch-Dest", "image"};
        try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<byte[]> response =
                    client.sendAsync(
                                    HttpRequest.newBuilder(onLocalhost(path)).headers(fields).build(),
                                    HttpResponse.BodyHandlers.ofByteArray())
                            .join();
            if (response.headers().allValues("Content-Type").contains("image/avif")) {
                return true;
            }
            assertThat(response.body()).isEqualTo(original(path));
            return false;
        }
    }

    private URI onLocalhost(String path) {
        return URI.create("http://localhost:" + node.port() + path);
    }

    private void awaitCopy(String path) {
        node.await(() -> isConverted(path), "a copy of " + path);
    }

    private List<ProcessHandle> children() {
        return ProcessHandle.of(node.pid()).orElseThrow().children().toList();
    }

    @Test
    void nodeKeepsServingWhenItsConverterHangsOrIsKilled() throws Exception {
        assertThat(isConverted("/photo.jpg")).isFalse();
        assertThat(children()).isEmpty();
        awaitCopy("/photo.jpg");
        ProcessHandle first = children().getFirst();
        assertConfinedWithLowestPriority(first);

        freeze(first);
        for (int i = 0; i < 5; i++) {
            assertThat(isConverted("/gray.jpg")).isFalse();
            assertThat(isConverted("/truncated/photo.jpg")).isFalse();
            assertThat(isConverted("/photo.jpg")).isTrue();
        }
        first.destroyForcibly();

        awaitCopy("/gray.jpg");
        awaitCopy("/deep.png");
        assertThat(isConverted("/truncated/photo.jpg")).isFalse();
    }

    @Test
    void converterEndsWithTheNodeEvenIfItHangs() throws Exception {
        awaitCopy("/photo.jpg");
        ProcessHandle converter = children().getFirst();
        freeze(converter);

        node.kill();

        // A process that has ended has no command, even if no parent collects it.
        Await.until(() -> converter.info().command().isEmpty(), () -> "the converter is left");
    }

    private static void freeze(ProcessHandle process) throws Exception {
        assertThat(new ProcessBuilder("kill", "-STOP", "" + process.pid()).start().waitFor())
                .isZero();
    }

    private static void assertConfinedWithLowestPriority(ProcessHandle process) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                assertThat(Files.readString(thread.resolve("status"))).contains("Seccomp:\t2");
                // The kernel reports the nice value 19 after the priority 39.
                assertThat(Files.readString(thread.resolve("stat"))).contains(" 39 19 ");
            }
        }
    }

    private Optional<String> report() {
        return origin.requests().stream()
                .filter(request -> request.target().equals("/report"))
                .map(Conversation.Request::text)
                .findFirst();
    }

    @ParameterizedTest
    @EnumSource
    void picturesLookTheSameAndOtherUsesGetTheOriginals(Browser browser) throws Exception {
        IMAGES.keySet().forEach(name -> awaitCopy("/" + name));
        Path download = Files.createDirectory(folder.resolve("browser")).resolve("photo.jpg");

        browser.visit(
                onLocalhost("/"),
                folder.resolve("browser"),
                () -> report().isPresent() && download.toFile().length() > 0);

        assertThat(download).hasBinaryContent(original("/photo.jpg"));
        List<String> lines = report().orElseThrow().lines().toList();
        System.out.println(browser + " " + lines);
        assertThat(lines).hasSize(IMAGES.size());
        for (String line : lines) {
            String[] parts = line.split(" ", -1);
            int length = original(parts[0]).length;
            assertThat(parts[1]).as(line).isEqualTo("true");
            assertThat(Double.parseDouble(parts[2])).as(line).isLessThan(2);
            assertThat(Integer.parseInt(parts[3])).as(line).isBetween(1, length * 9 / 10);
            assertThat(Integer.parseInt(parts[4])).as(line).isEqualTo(length);
        }
    }
}
