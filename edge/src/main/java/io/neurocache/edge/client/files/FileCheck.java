package io.neurocache.edge.client.files;

import io.netty.channel.EventLoop;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.model.config.DirectorySettings;
import io.neurocache.edge.model.environment.EdgeClock;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a file is unchanged, without opening it. Any problem counts as a change, so
 * that the {@link FileCall} that follows meets it too, and reports it.
 *
 * @param tag the file's entity tag when it was read, which may have been weakened since
 */
record FileCheck(EdgeClock clock, Directory directory, String target, String tag) {
    private static final Logger LOG = LoggerFactory.getLogger(FileCheck.class);

    /** A check that takes longer than a copy's lifetime cannot renew the copy. */
    private static final long TIMEOUT_NANOS = DirectorySettings.LIFETIME.toNanos();

    /** Runs the check on a disk thread, and passes its result to {@code then} on the loop. */
    void start(DiskQueue disk, EventLoop loop, Consumer<Boolean> then) {
        if (!disk.acceptsCalls()) {
            loop.execute(() -> then.accept(false));
            return;
        }
        Future<?> timeout =
                loop.schedule(() -> then.accept(false), TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
        disk.execute(() -> {
            boolean isUnchanged = !timeout.isDone() && isUnchanged();
            try {
                loop.execute(() -> {
                    if (timeout.cancel(false)) {
                        then.accept(isUnchanged);
                    }
                });
            } catch (RejectedExecutionException _) {
                LOG.debug("the node has stopped during the check of {}", target);
            }
        });
    }

    private boolean isUnchanged() {
        long nowMillis = clock.millis();
        try {
            FileVersion version = OpenFile.versionOf(directory, target);
            return version != null && tag.endsWith(version.tag(nowMillis));
        } catch (IOException e) {
            LOG.debug("cannot check a file: {}", e.getMessage());
            return false;
        }
    }
}
