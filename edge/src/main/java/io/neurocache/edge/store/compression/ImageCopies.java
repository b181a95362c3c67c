package io.neurocache.edge.store.compression;

import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.http.rules.ImageRules;
import io.neurocache.edge.model.environment.ImageConverter;
import io.neurocache.edge.model.environment.ImageConverter.Result;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.store.CompressedCopies.Stage;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.compression.CopyWriter.NewCopy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Gives stored images their AVIF copy. This class is thread-safe. */
final class ImageCopies {
    /**
     * How long no image is read after the converter has turned out to be unavailable. Its own
     * back-off comes too late for that: without libvips, each hit would read and hash its image.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final CopyWriter writer;
    private final FinishedWork finished;
    private final WorkBudget budget;
    private final SteadyClock clock;
    private volatile ImageConverter converter = ImageConverter.NONE;
    private volatile long resumeNanos;

    ImageCopies(CopyWriter writer, FinishedWork finished, WorkBudget budget, SteadyClock clock) {
        this.writer = writer;
        this.finished = finished;
        this.budget = budget;
        this.clock = clock;
        this.resumeNanos = clock.nanoTime();
    }

    void convertWith(ImageConverter other) {
        converter = other;
    }

    /** Returns whether an object is an image that should be converted now. */
    boolean isDue(ObjectRef object) {
        return object.head().stage() == Stage.DONE
                && !object.head().isUpload()
                && clock.nanoTime() - resumeNanos >= 0
                && ImageRules.isConvertible(object.head().response(), object.bodyLength());
    }

    /** Adds the copy as a {@link CopyWriter.Change}. This method blocks. */
    boolean add(ObjectRef object, String site) throws IOException {
        Content content = Content.of(object);
        if (content == null) {
            return false;
        }
        String name = content.name() + " avif " + site;
        byte[] avif = finished.find(name);
        if (avif == null) {
            avif = convert(content, site);
        }
        if (avif == null) {
            // The image stays as it is, so that a later request submits it again.
            resumeNanos = clock.nanoTime() + PAUSE_NANOS;
            return true;
        }
        finished.put(name, avif);
        return avif.length > 0
                && writer.write(
                        object, Stage.CONVERTED, List.of(new NewCopy(ContentCoding.AVIF, avif)));
    }

    /** Returns the copy, {@link FinishedWork#NOTHING}, or null if the converter is unavailable. */
    private byte @Nullable [] convert(Content content, String site) throws IOException {
        ByteBuffer original = ByteBuffer.allocate(content.length());
        content.copyTo(original::put);
        if (!ImageRules.isConvertible(original.array())) {
            return FinishedWork.NOTHING;
        }
        Result result = converter.convert(site, original.array());
        budget.charge(WorkBudget.Kind.SLOW, result.cpuTime().toNanos());
        return switch (result) {
            case Result.Converted(ByteBuffer avif, _)
                    when avif.remaining() <= content.length() * CopyWriter.MAX_RATIO -> {
                byte[] bytes = new byte[avif.remaining()];
                avif.get(avif.position(), bytes);
                yield bytes;
            }
            case Result.Converted _, Result.Unconvertible _ -> FinishedWork.NOTHING;
            case Result.Unavailable _ -> null;
        };
    }
}
