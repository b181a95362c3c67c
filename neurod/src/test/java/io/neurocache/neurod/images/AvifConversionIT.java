package io.neurocache.neurod.images;

import static io.neurocache.neurod.images.SampleImages.HEIGHT;
import static io.neurocache.neurod.images.SampleImages.WIDTH;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.neurocache.edge.http.rules.ImageRules;
import io.neurocache.edge.model.environment.ImageConverter.Result;
import io.neurocache.neurod.images.ConverterSupervisor.Timing;
import io.neurocache.testing.TestTimeouts;
import java.awt.image.Raster;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Converts images in the real, confined process, and decodes the copies with the vips command. */
class AvifConversionIT {
    private static final Map<String, byte[]> SAMPLES = SampleImages.all();

    /** The process keeps its priority, because other tests would otherwise starve it. */
    private static final List<String> COMMAND = ConverterProcess.command(ConverterMain.class, "0");

    private static final Timing TIMING =
            new Timing(TestTimeouts.WAIT, TestTimeouts.NEVER, TestTimeouts.NEVER);
    private static final ConverterSupervisor CONVERTER =
            new ConverterSupervisor(() -> COMMAND, TIMING);

    @TempDir Path folder;

    @BeforeAll
    static void needLibvips() throws InterruptedException {
        SampleImages.assumeLibvips();
    }

    @AfterAll
    static void close() {
        CONVERTER.close();
    }

    private static byte[] sample(String name) {
        return Objects.requireNonNull(SAMPLES.get(name));
    }

    private static byte[] convert(String name) {
        assertThat(ImageRules.isConvertible(sample(name))).isTrue();
        Result result = CONVERTER.convert("site", sample(name));
        assertThat(result)
                .as(CONVERTER.problem(ConverterSupervisorIT.WITH_IMAGES))
                .isInstanceOf(Result.Converted.class);
        return ((Result.Converted) result).avif().array();
    }

    private Raster decode(byte[] avif) throws Exception {
        Path file = Files.write(folder.resolve("copy.avif"), avif);
        Process vips = new ProcessBuilder("vips", "copy", file.toString(), ".png[strip]").start();
        return ImageIO.read(new ByteArrayInputStream(vips.getInputStream().readAllBytes()))
                .getRaster();
    }

    /** The digits say which channel of the original each channel of the copy must show. */
    @ParameterizedTest
    @CsvSource({
        "photo.jpg, 012",
        "gray.jpg, 000",
        "deep.png, 012",
        "transparent.png, 0123",
        "deep-gray-transparent.png, 0001"
    })
    void copyHasTheSamePixels(String name, String channels) throws Exception {
        Raster copy = decode(convert(name));

        assertThat(List.of(copy.getWidth(), copy.getHeight(), copy.getNumBands()))
                .containsExactly(WIDTH, HEIGHT, channels.length());
        for (int band = 0; band < channels.length(); band++) {
            for (int at = 0; at < HEIGHT; at += 11) {
                double original = SampleImages.value(at, at, channels.charAt(band) - '0');
                assertThat(copy.getSample(at, at, band) / 255.0).isCloseTo(original, within(0.025));
            }
        }
    }

    @Test
    void copyIsUprightAndKeepsOnlyTheProfile() throws Exception {
        byte[] turned = convert("turned.jpg");
        Raster copy = decode(turned);

        assertThat(List.of(copy.getWidth(), copy.getHeight())).containsExactly(HEIGHT, WIDTH);
        assertThat(copy.getSample(0, 0, 1) / 255.0)
                .isCloseTo(SampleImages.value(0, HEIGHT - 1, 1), within(0.025));
        assertThat(new String(turned, ISO_8859_1)).doesNotContain(SampleImages.PRIVATE_TEXT);
        assertThat(new String(convert("profile.jpg"), ISO_8859_1))
                .contains(new String(SampleImages.PROFILE, ISO_8859_1))
                .doesNotContain(SampleImages.PRIVATE_TEXT);
    }

    @Test
    void damagedHugeAndForeignImagesAreUnconvertible() {
        byte[] photo = sample("photo.jpg");
        ByteBuffer huge = ByteBuffer.wrap(sample("deep.png").clone());
        var checksum = new CRC32();
        checksum.update(huge.putInt(16, 60_000).putInt(20, 60_000).slice(12, 17));
        huge.putInt(29, (int) checksum.getValue());
        byte[] svg =
                ("<svg xmlns='http://www.w3.org/2000/svg' width='99' height='99'/>" + " ".repeat(9000))
                        .getBytes(ISO_8859_1);

        for (byte[] file : List.of(Arrays.copyOf(photo, photo.length / 2), huge.array(), svg)) {
            assertThat(CONVERTER.convert("site", file)).isInstanceOf(Result.Unconvertible.class);
        }
    }

    @Test
    void missingLibraryIsNamed() {
        List<String> command = new ArrayList<>(COMMAND);
        command.add(1, "-Dvipsffm.libpath.vips.override=" + folder.resolve("libvips.so"));
        try (var converter = new ConverterSupervisor(() -> command, TIMING)) {
            Result result = converter.convert("site", sample("photo.jpg"));

            assertThat(result).isInstanceOf(Result.Unavailable.class);
            assertThat(result.cpuTime()).isGreaterThan(Duration.ZERO);
            assertThat(converter.problem(ConverterSupervisorIT.WITH_IMAGES))
                    .contains("install the package libvips42");
        }
    }
}
