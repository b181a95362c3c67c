package io.neurocache.predict.gpt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.nextkey.Ranking;
import io.neurocache.predict.nextkey.ResourceKind;
import io.neurocache.predict.pipeline.ModelStats;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GptServiceTest {
    private static final GptConfig CONFIG = new GptConfig(8, 16, 4, Duration.ofSeconds(10));
    private static final RankerConfig RANKER = new RankerConfig(1_024, 1_024, 256, 64, 16, 0);

    private final BlockingQueue<Long> predicted = new LinkedBlockingQueue<>();
    private final BlockingQueue<ModelException> failures = new LinkedBlockingQueue<>();
    private GptService service = GptService.start(CONFIG, predicted::add, failures::add);

    @AfterEach
    void close() throws ModelException {
        service.close();
    }

    private void restart(GptConfig config) throws ModelException {
        service.close();
        service = GptService.start(config, predicted::add, failures::add);
    }

    private void awaitPrediction(long client) throws InterruptedException {
        assertEquals(client, predicted.poll(30, TimeUnit.SECONDS));
    }

    private ModelException awaitFailure() throws InterruptedException {
        ModelException failure = failures.poll(30, TimeUnit.SECONDS);
        assertNotNull(failure, "no failure was reported in time");
        return failure;
    }

    private static List<String> ranking(GptService service, long client) {
        Ranker ranker = new Ranker(RANKER, List.of(service.source()));
        ranker.learn(client, 0, TestModels.key(5), ResourceKind.PAGE);
        return keys(ranker.rank(client));
    }

    @Test
    void withoutAModelNothingIsOffered() {
        for (int i = 0; i < 100; i++) {
            service.recordRequest(1, 0, TestModels.key(5), ResourceKind.PAGE);
        }
        assertTrue(ranking(service, 1).isEmpty(), "nothing is known");
        assertEquals(new ModelStats(false, 0, 0, 0, 0), service.stats());
    }

    @Test
    void theModelsPredictionsAreOfferedToTheRanker() throws Exception {
        service.install(TestModels.file(3));
        assertTrue(ranking(service, 1).isEmpty(), "no requests yet");
        service.recordRequest(1, 0, TestModels.key(5), ResourceKind.PAGE);
        awaitPrediction(1);
        assertEquals(GptPrediction.MAX_EXPECTED, ranking(service, 1).size());
        assertTrue(ranking(service, 2).isEmpty(), "the prediction is for another client");
        ModelStats stats = service.stats();
        assertTrue(stats.isLive(), "live");
        assertEquals(1, stats.installed());
    }

    @Test
    void aLatePredictionIsOfferedWithoutTheKeyRequestedSince() throws Exception {
        service.install(TestModels.file(3));
        service.recordRequest(1, 0, TestModels.key(4), ResourceKind.PAGE);
        awaitPrediction(1);
        GptEngine engine = new GptEngine(1);
        try (GptModel model = GptModel.load(TestModels.file(3))) {
            engine.use(model);
            String likeliest =
                    engine.predict(1, 0, TestModels.key(4), ResourceKind.PAGE)
                            .expected()
                            .getFirst()
                            .key();
            Ranker ranker = new Ranker(RANKER, List.of(service.source()));
            ranker.learn(1, 0, likeliest, ResourceKind.PAGE);
            List<String> ranking = keys(ranker.rank(1));
            assertEquals(GptPrediction.MAX_EXPECTED - 1, ranking.size());
            assertFalse(ranking.contains(likeliest), "it was just requested");
        }
    }

    @Test
    void requestsAreDroppedWhenTheQueueIsFull() throws Exception {
        CountDownLatch reached = new CountDownLatch(1);
        CountDownLatch blocked = new CountDownLatch(1);
        service.close();
        service =
                GptService.start(
                        new GptConfig(1, 2, 1, Duration.ofSeconds(10)),
                        client -> {
                            reached.countDown();
                            try {
                                blocked.await();
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                            predicted.add(client);
                        },
                        failures::add);
        service.install(TestModels.file(3));
        service.recordRequest(1, 0, TestModels.key(1), ResourceKind.PAGE);
        reached.await();
        for (int i = 0; i < 10; i++) {
            service.recordRequest(1, i, TestModels.key(1), ResourceKind.PAGE);
        }
        assertEquals(8, service.stats().dropped());
        blocked.countDown();
        for (int i = 0; i < 3; i++) {
            awaitPrediction(1);
        }
    }

    @Test
    void modelsAreSwappedWhileRequestsCome() throws Exception {
        ModelFile[] files = {TestModels.file(3), TestModels.file(4)};
        service.install(files[0]);
        for (int i = 1; i <= 40; i++) {
            for (int client = 0; client < 10; client++) {
                service.recordRequest(client, i, TestModels.key(client), ResourceKind.PAGE);
            }
            service.install(files[i % 2]);
        }
        boolean isAnswered = false;
        // The queue may still be full of others, and drop it.
        for (int tries = 0; tries < 100 && !isAnswered; tries++) {
            service.recordRequest(99, tries, TestModels.key(1), ResourceKind.PAGE);
            Long client = predicted.poll(300, TimeUnit.MILLISECONDS);
            while (client != null && !isAnswered) {
                isAnswered = client == 99;
                client = predicted.poll(300, TimeUnit.MILLISECONDS);
            }
        }
        assertTrue(isAnswered, "the last model is used");
        assertEquals(List.of(), List.copyOf(failures));
        assertEquals(41, service.stats().installed());
    }

    @Test
    void anInvalidModelChangesNothing() throws Exception {
        service.install(TestModels.file(3));
        ModelFile good = TestModels.file(3);
        ModelFile bad =
                new ModelFile(
                        good.metadata(),
                        good.goldenInput(),
                        new float[good.goldenOutput().length],
                        good.weights());
        assertThrows(ModelException.class, () -> service.install(bad));
        service.recordRequest(1, 0, TestModels.key(5), ResourceKind.PAGE);
        awaitPrediction(1);
        assertEquals(1, service.stats().installed());
    }

    @Test
    void aModelWithOutputThatIsNotFiniteIsUninstalled() throws Exception {
        service.install(TestModels.overflowing());
        service.recordRequest(1, 0, TestModels.key(1), ResourceKind.PAGE);
        awaitPrediction(1);
        service.recordRequest(1, 1_000, TestModels.key(1), ResourceKind.OTHER);
        assertTrue(String.valueOf(awaitFailure().getMessage()).contains("not finite"));
        assertFalse(service.stats().isLive(), "uninstalled");
        assertEquals(1, service.stats().failed());
        assertTrue(ranking(service, 1).isEmpty(), "its predictions are dropped");
        service.install(TestModels.file(3));
        service.recordRequest(1, 1_001, TestModels.key(1), ResourceKind.PAGE);
        awaitPrediction(1);
    }

    @Test
    void aSlowModelIsUninstalled() throws Exception {
        restart(new GptConfig(8, 1_000, 4, Duration.ofNanos(1)));
        service.install(TestModels.file(3));
        for (int i = 0; i < 300; i++) {
            service.recordRequest(i % 4, i, TestModels.key(1), ResourceKind.PAGE);
        }
        assertTrue(String.valueOf(awaitFailure().getMessage()).contains("us per request"));
        assertFalse(service.stats().isLive(), "uninstalled");
    }

    @Test
    void nothingCanBeInstalledAfterClose() throws Exception {
        service.install(TestModels.file(3));
        service.close();
        assertFalse(service.stats().isLive(), "closed");
        assertThrows(IllegalStateException.class, () -> service.install(TestModels.file(3)));
    }

    @Test
    void uninstallingDropsAllPredictions() throws Exception {
        service.install(TestModels.file(3));
        service.recordRequest(1, 0, TestModels.key(5), ResourceKind.PAGE);
        awaitPrediction(1);
        service.uninstall();
        assertTrue(ranking(service, 1).isEmpty(), "no prediction is left");
    }

    @Test
    void invalidConfigurationIsRejected() {
        Duration second = Duration.ofSeconds(1);
        assertThrows(IllegalArgumentException.class, () -> new GptConfig(1, 1, 2, second));
        assertThrows(IllegalArgumentException.class, () -> new GptConfig(1, 0, 1, second));
        assertThrows(IllegalArgumentException.class, () -> new GptConfig(1, 1, 0, second));
        assertThrows(IllegalArgumentException.class, () -> new GptConfig(1, 1, 1, Duration.ZERO));
    }

    private static List<String> keys(Ranking ranking) {
        return IntStream.range(0, ranking.size()).mapToObj(ranking::key).toList();
    }
}
