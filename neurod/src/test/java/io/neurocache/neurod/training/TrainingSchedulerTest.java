package io.neurocache.neurod.training;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a shell script as the trainer. */
class TrainingSchedulerTest {
    private static final Duration EVERY = Duration.ofHours(1);
    private static final String WORTHWHILE =
            "{\"model\":\"m\",\"pays\":true,\"judged_steps\":30000,\"top1_without\":0.5,"
                    + "\"top1_with\":0.6,\"notes\":{\"a\":[1,2]}}";

    @TempDir private Path folder;
    private final AtomicLong nanos = new AtomicLong();
    private final FakeHost host = new FakeHost();
    private final List<TrainingScheduler> schedulers = new ArrayList<>();

    private TrainingScheduler scheduler(String script) throws IOException {
        return scheduler(script, Duration.ofSeconds(30));
    }

    private TrainingScheduler scheduler(String script, Duration deadline) throws IOException {
        Path program = folder.resolve("neurod");
        Files.writeString(program, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        TrainingScheduler trainingScheduler =
                new TrainingScheduler(
                        new Settings.Training(EVERY, program),
                        deadline,
                        folder.resolve("record"),
                        folder.resolve("models"),
                        host,
                        nanos::get);
        schedulers.add(trainingScheduler);
        return trainingScheduler;
    }

    @AfterEach
    void close() {
        schedulers.forEach(TrainingScheduler::close);
    }

    /**
     * Returns a script that writes a model to the file in the last argument and prints a report.
     */
    private static String trained(String report) {
        return "for last; do :; done; printf model >\"$last\"; echo '" + report + "'";
    }

    private boolean isCandidateDeleted() {
        return !Files.exists(folder.resolve("models").resolve("candidate"));
    }

    @Test
    void publishesAWorthwhileModel() throws Exception {
        TrainingScheduler trainingScheduler = scheduler(trained(WORTHWHILE));
        trainingScheduler.trainIfDue();
        assertEquals(1, host.published.size());
        assertArrayEquals("model".getBytes(UTF_8), host.published.getFirst());
        assertEquals(new TrainingStatus(false, 1, 0, 0, 1), trainingScheduler.status());
        assertTrue(isCandidateDeleted());
    }

    @Test
    void startsTheTrainerWithTheAccessRecord() throws Exception {
        scheduler("echo \"$@\" >../args; exit 1").trainIfDue();
        String args = Files.readString(folder.resolve("args")).strip();
        assertEquals(
                "train --with-parent --record "
                        + folder.resolve("record")
                        + " --until 0.75 --judge --seconds 60 --out "
                        + folder.resolve("models").resolve("candidate"),
                args);
    }

    @Test
    void trainsWhenAnOperatorRequestsItWhateverTheInterval() throws Exception {
        host.isLeader = false;
        TrainingScheduler trainingScheduler = scheduler(trained(WORTHWHILE));
        trainingScheduler.trainIfDue();
        assertEquals("", trainingScheduler.lastResult());
        trainingScheduler.request();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (trainingScheduler.lastResult().isEmpty() && System.nanoTime() < end) {
            LockSupport.parkNanos(1_000_000);
        }
        assertEquals(
                "activated a new model: 0.5000 of 30000 requests predicted without the model,"
                        + " 0.6000 with it",
                trainingScheduler.lastResult());
        assertEquals(1, host.published.size());
    }

    @Test
    void onlyOneTrainingRunsAtATime() throws Exception {
        Path pid = folder.resolve("pid");
        TrainingScheduler trainingScheduler =
                scheduler("echo $$ >../pid.new; mv ../pid.new ../pid; exec sleep 600");
        trainingScheduler.request();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!Files.exists(pid) && System.nanoTime() < end) {
            LockSupport.parkNanos(1_000_000);
        }
        trainingScheduler.request();
        assertTrue(trainingScheduler.status().isRunning());
        assertEquals(1, trainingScheduler.status().runs());
        assertEquals("", trainingScheduler.lastResult());
    }

    @Test
    void discardsAModelThatIsNotWorthwhile() throws Exception {
        TrainingScheduler trainingScheduler =
                scheduler(trained(WORTHWHILE.replace("true", "false")));
        trainingScheduler.trainIfDue();
        assertEquals(List.of(), host.published);
        assertEquals(new TrainingStatus(false, 1, 0, 1, 0), trainingScheduler.status());
        assertTrue(isCandidateDeleted());
    }

    @Test
    void aFailedTrainingChangesNothing() throws Exception {
        List<String> scripts =
                List.of(
                        "echo why >&2; exit 1",
                        "kill -9 $$",
                        trained("{\"model\":\"m\"}"),
                        trained("no JSON"),
                        trained("{\"pays\":\"yes\"}"),
                        trained("[]"),
                        "exit 0",
                        // Reports a worthwhile model but does not write one.
                        "echo '" + WORTHWHILE + "'",
                        "head -c 300000 /dev/zero");
        for (String script : scripts) {
            TrainingScheduler trainingScheduler = scheduler(script);
            trainingScheduler.trainIfDue();
            assertEquals(new TrainingStatus(false, 1, 1, 0, 0), trainingScheduler.status(), script);
            assertTrue(isCandidateDeleted(), script);
            assertTrue(trainingScheduler.hasFailed(), script);
        }
        Files.delete(folder.resolve("neurod"));
        TrainingScheduler without = scheduler("exit 0");
        Files.delete(folder.resolve("neurod"));
        without.trainIfDue();
        assertEquals(1, without.status().failed(), "no program");
    }

    @Test
    void killsATrainerThatHangs() throws Exception {
        TrainingScheduler trainingScheduler =
                scheduler("echo $$ >../pid; exec sleep 600", Duration.ofSeconds(2));
        trainingScheduler.trainIfDue();
        assertEquals(1, trainingScheduler.status().failed());
        long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
        assertFalse(ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent());
    }

    @Test
    void anInterruptKillsTheTrainer() throws Exception {
        Path pid = folder.resolve("pid");
        TrainingScheduler trainingScheduler =
                scheduler("echo $$ >../pid.new; mv ../pid.new ../pid; exec sleep 600");
        Thread training =
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                trainingScheduler.trainIfDue();
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
        long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (!Files.exists(pid) && System.nanoTime() < end) {
            LockSupport.parkNanos(1_000_000);
        }
        ProcessHandle trainer =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
        training.interrupt();
        assertTrue(training.join(Duration.ofSeconds(20)));
        trainer.onExit().get(20, TimeUnit.SECONDS);
        assertFalse(trainingScheduler.status().isRunning());
    }

    @Test
    void onlyTheLeaderTrainsAndOnlyWithEnoughNewResponses() throws Exception {
        TrainingScheduler trainingScheduler = scheduler(trained(WORTHWHILE));
        host.isLeader = false;
        trainingScheduler.trainIfDue();
        host.isLeader = true;
        host.responses = TrainingScheduler.MIN_RESPONSES - 1;
        trainingScheduler.trainIfDue();
        assertEquals(0, trainingScheduler.status().runs());
        host.responses = TrainingScheduler.MIN_RESPONSES;
        trainingScheduler.trainIfDue();
        host.responses = 10 * TrainingScheduler.MIN_RESPONSES;
        trainingScheduler.trainIfDue();
        assertEquals(1, trainingScheduler.status().runs(), "it is not time yet");
        nanos.addAndGet(EVERY.toNanos());
        trainingScheduler.trainIfDue();
        nanos.addAndGet(EVERY.toNanos());
        trainingScheduler.trainIfDue();
        assertEquals(2, trainingScheduler.status().runs(), "nothing new to learn from");
    }

    @Test
    void retriesWithMoreResponsesIfThereWereTooFew() throws Exception {
        TrainingScheduler trainingScheduler = scheduler("exit 5");
        trainingScheduler.trainIfDue();
        trainingScheduler.trainIfDue();
        assertEquals(1, trainingScheduler.status().runs(), "nothing new");
        host.responses += TrainingScheduler.MIN_RESPONSES;
        trainingScheduler.trainIfDue();
        assertEquals(new TrainingStatus(false, 2, 0, 0, 0), trainingScheduler.status());
    }

    @Test
    void countsAFailedPublicationAsFailure() throws Exception {
        host.isBroken = true;
        TrainingScheduler trainingScheduler = scheduler(trained(WORTHWHILE));
        trainingScheduler.trainIfDue();
        assertEquals(new TrainingStatus(false, 1, 1, 0, 0), trainingScheduler.status());
    }

    private static final class FakeHost implements TrainingScheduler.Host {
        private final List<byte[]> published = new ArrayList<>();
        private boolean isLeader = true;
        private boolean isBroken;
        private long responses = TrainingScheduler.MIN_RESPONSES;

        @Override
        public boolean isLeader() {
            return isLeader;
        }

        @Override
        public long recordedResponses() {
            return responses;
        }

        @Override
        public void publish(byte[] model) throws IOException {
            if (isBroken) {
                throw new IOException("no leader");
            }
            published.add(model);
        }
    }
}
