package io.neurocache.trainer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.predict.gpt.GptMetadata;
import io.neurocache.predict.gpt.GptModel;
import io.neurocache.predict.gpt.GptShape;
import io.neurocache.predict.gpt.Precision;
import io.neurocache.predict.gpt.Vocabulary;
import io.neurocache.predict.model.ModelFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Trains a small model for a short time, and runs it as in a daemon. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GptTrainerTest {

    private final List<String> progress = new ArrayList<>();
    private @Nullable TrainingResult trained;

    /**
     * Requests of clients that visit eight pages forward or backward, so the last key is not
     * enough.
     */
    private static Corpus corpus() {
        Corpus corpus = new Corpus(100_000);
        Random random = new Random(1);
        for (int client = 0; client < 300; client++) {
            int page = random.nextInt(8);
            int direction = random.nextBoolean() ? 1 : 7;
            for (int i = 0; i < 12; i++) {
                corpus.request(client, client * 100L + i, "/pages/p" + page + ".html");
                page = (page + direction) % 8;
            }
        }
        return corpus;
    }

    private static TrainingOptions options(int steps) {
        return new TrainingOptions(
                64, 16, 32, 2, 2, steps, Duration.ofMinutes(2), 16, 5e-3, .05, 1);
    }

    /** Trains the model once for all tests. */
    private TrainingResult trained() throws IOException {
        assumeTrue(Torch.isAvailable(), Torch.absence());
        TrainingResult result = trained;
        if (result == null) {
            result = new GptTrainer(corpus(), options(150), Optional.empty()).train(progress::add);
            trained = result;
        }
        return result;
    }

    @Test
    void itUsesMoreThanTheLastKey() throws IOException {
        TrainingResult result = trained();
        // The second request of a session has two possible values; all others are certain.
        assertTrue(result.holdoutTop1() > .85, "accuracy: " + result.holdoutTop1());
        assertTrue(result.loss() < .7, "loss: " + result.loss());
        assertEquals(150, result.steps());
        assertEquals(0, result.rejected());
        assertEquals(3, progress.size());
    }

    /** Loading a model compares the output for its golden input with that of PyTorch. */
    @Test
    void onnxRuntimeGivesTheSameResultAsPyTorch() throws IOException {
        ModelFile file = trained().choice().file(Precision.FLOAT32);
        int length = file.goldenInput().length / GptShape.ROWS_PER_TOKEN;
        assertTrue(length > 8, "a sequence, and so the cache: " + length);
        GptModel.load(file).close();
    }

    @Test
    void eightBitsAreSelectedIfTheyAreAsAccurate() throws IOException {
        PrecisionChoice choice = trained().choice();
        assertTrue(choice.exact() > .8, "probability: " + choice.exact());
        boolean isAsGood = choice.small() >= choice.exact() - PrecisionChoice.MARGIN;
        assertEquals(isAsGood ? Precision.INT8 : Precision.FLOAT32, choice.precision());
        assertEquals(choice.file(choice.precision()), trained().model());
        assertTrue(
                choice.file(Precision.INT8).weights().length
                        < .6 * choice.file(Precision.FLOAT32).weights().length,
                "eight bits are smaller");
    }

    @Test
    void eightBitsAreRejectedIfTheirOutputDiffers() throws IOException {
        PrecisionChoice good = trained().choice();
        ModelFile small = good.file(Precision.INT8);
        float[] answer = small.goldenOutput().clone();
        answer[0] += 100;
        ModelFile broken =
                new ModelFile(small.metadata(), small.goldenInput(), answer, small.weights());
        Map<Precision, ModelFile> files =
                Map.of(Precision.FLOAT32, good.file(Precision.FLOAT32), Precision.INT8, broken);
        Corpus corpus = corpus();
        PrecisionChoice choice = PrecisionChoice.of(files, corpus, corpus.sessions());
        assertEquals(Precision.FLOAT32, choice.precision());
        assertTrue(Double.isNaN(choice.small()), "its output differs");
    }

    @Test
    void thirtyTwoBitsAreSelectedWithoutHoldoutSessions() throws IOException {
        PrecisionChoice choice =
                PrecisionChoice.of(trained().choice().files(), corpus(), List.of());
        assertEquals(Precision.FLOAT32, choice.precision());
    }

    @Test
    void theSameSeedGivesTheSameModel() throws IOException {
        assumeTrue(Torch.isAvailable(), Torch.absence());
        ModelFile one =
                new GptTrainer(corpus(), options(5), Optional.empty()).train(_ -> {}).model();
        ModelFile two =
                new GptTrainer(corpus(), options(5), Optional.empty()).train(_ -> {}).model();
        assertArrayEquals(one.weights(), two.weights());
    }

    @Test
    void aModelKeepsItsKnowledgeWhenTrainingContinues() throws IOException {
        ModelFile earlier = trained().model();
        TrainingResult fresh =
                new GptTrainer(corpus(), options(5), Optional.empty()).train(_ -> {});
        TrainingResult on =
                new GptTrainer(corpus(), options(5), Optional.of(earlier)).train(_ -> {});
        assertTrue(fresh.holdoutTop1() < .5, "accuracy of a new model: " + fresh.holdoutTop1());
        assertTrue(on.holdoutTop1() > .85, "accuracy: " + on.holdoutTop1());
    }

    @Test
    void newKeysGetSlotsWhenTrainingContinues() throws IOException {
        Corpus corpus = corpus();
        for (int client = 1_000; client < 1_040; client++) {
            for (int i = 0; i < 12; i++) {
                corpus.request(client, client * 100L + i, "/new/n" + i % 3 + ".html");
            }
        }
        TrainingResult on =
                new GptTrainer(corpus, options(40), Optional.of(trained().model())).train(_ -> {});
        Vocabulary vocabulary = GptMetadata.parse(on.model().metadata()).vocabulary();
        assertEquals(11, vocabulary.shape().slots());
        assertTrue(vocabulary.outcome("/new/n0.html") >= 8, "a page has lost its slot");
        assertTrue(on.holdoutTop1() > .85, "accuracy: " + on.holdoutTop1());
    }

    @Test
    void trainingContinuesOnlyFromAGpt2() throws IOException {
        ModelFile good = trained().model();
        ModelFile other =
                new ModelFile("{}", good.goldenInput(), good.goldenOutput(), good.weights());
        TrainerException e =
                assertThrows(
                        TrainerException.class,
                        () -> new GptTrainer(corpus(), options(1), Optional.of(other)));
        assertTrue(String.valueOf(e.getMessage()).contains("cannot continue from this model"));
    }

    @Test
    void tooLittleTrainingDataIsReported() {
        assumeTrue(Torch.isAvailable(), Torch.absence());
        Corpus corpus = new Corpus(100);
        corpus.request(1, 0, "/a");
        TrainerException e =
                assertThrows(
                        TrainerException.class,
                        () -> new GptTrainer(corpus, options(1), Optional.empty()));
        assertTrue(String.valueOf(e.getMessage()).contains("not enough training data"));
    }
}
