package io.neurocache.trainer;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.ndarray.NDManager;
import io.neurocache.base.staleness.ExpiredCopy;
import io.neurocache.base.staleness.Revalidation;
import io.neurocache.base.staleness.StaleRule;
import io.neurocache.predict.gpt.Observation;
import io.neurocache.predict.gpt.Weights;
import io.neurocache.predict.trace.TraceReader;
import io.neurocache.trainer.CopyLog.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares {@link StaleRule} with GPT-2 and the PPO agent on access logs that they were not trained
 * on. The build does not run this class. See docs/benchmarks/staleness.md for the command and the
 * results.
 */
class StalenessExperiment {
    /** The accepted probabilities of a change. Each yields one point on every method's curve. */
    private static final double[] LEVELS = {
        .002, .005, .01, .02, .03, .05, .07, .1, .15, .2, .3, .5, .9
    };

    private static final double REFRESH_BUDGET = .25;

    /** The models do not distinguish between clients, so the rule sees a single client too. */
    private static final long CLIENT = 1;

    private final SplittableRandom random = new SplittableRandom(Long.getLong("staleness.seed", 1));
    private final int steps = Integer.getInteger("staleness.steps", 800);

    /** Which copies a method serves stale, and which it refreshes when they expire. */
    private record Choices(Predicate<Copy> stale, Predicate<Copy> refresh) {}

    @Test
    void writeCurves() throws IOException {
        List<CopyLog> training = read("train");
        List<String> lines = new ArrayList<>();
        lines.add("log,method,level,waits_avoided,outdated_added,extra_requests");
        try (NDManager manager = Torch.start().newBaseManager()) {
            ChangeForecaster forecaster = new ChangeForecaster(manager, random);
            forecaster.train(training, steps);
            training.forEach(forecaster::forecast);
            Network actor = trainActor(manager, training);
            for (CopyLog log : read("judge")) {
                forecaster.forecast(log);
                for (double level : LEVELS) {
                    methods(log, level, actor)
                            .forEach(
                                    (name, choices) -> lines.add(judge(log, name, level, choices)));
                }
            }
        }
        Files.write(Path.of("target", "staleness.csv"), lines);
    }

    private static List<CopyLog> read(String subdirectory) throws IOException {
        String root = System.getProperty("staleness.logs", "");
        assertThat(root).as("-Dstaleness.logs=DIRECTORY").isNotEmpty();
        List<CopyLog> logs = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of(root, subdirectory))) {
            for (Path file : files.sorted().toList()) {
                logs.add(new CopyLog(TraceReader.readAll(List.of(file), null, _ -> {}).getFirst()));
            }
        }
        return logs;
    }

    private Network trainActor(NDManager manager, List<CopyLog> logs) {
        float[] initial = Network.initialWeights(Weights.ACTOR, random);
        ActorCritic agent = new ActorCritic(manager, initial, random);
        float[] trained = agent.train(_ -> randomTask(logs), steps / 10, _ -> {});
        return new Network(manager, Weights.ACTOR, trained);
    }

    private ExpiryTask randomTask(List<CopyLog> logs) {
        List<Copy> copies = logs.get(random.nextInt(logs.size())).copies;
        double outdatedPrice = 2 * Math.pow(50, random.nextDouble());
        return new ExpiryTask(copies.get(random.nextInt(copies.size())), outdatedPrice);
    }

    private static Map<String, Choices> methods(CopyLog log, double level, Network actor) {
        Choices rule = rule(log, level);
        double price = 1 / level;
        Predicate<Copy> stale = accepted(actor, log.refetched, ExpiryTask::atRequest, price);
        Predicate<Copy> refresh =
                accepted(
                        actor,
                        log.copies,
                        copy -> ExpiryTask.atExpiry(copy, price),
                        ExpiryTask.REFRESH_PRICE);
        double odds = level / (1 - level);
        Map<String, Choices> methods = new LinkedHashMap<>();
        methods.put("fixed", new Choices(copy -> copy.staleSeconds() < odds * 86_400, _ -> false));
        methods.put(
                "earned",
                new Choices(
                        copy -> copy.staleSeconds() < 4 * odds * copy.unchangedSeconds(),
                        _ -> false));
        methods.put("rule", new Choices(rule.stale(), _ -> false));
        methods.put("gpt", new Choices(copy -> copy.risk < Math.log(odds), _ -> false));
        methods.put("ppo", new Choices(stale, _ -> false));
        methods.put("rule+refresh", rule);
        methods.put("ppo+refresh", new Choices(stale, refresh));
        methods.put("oracle", new Choices(copy -> !copy.hasChanged, _ -> false));
        return methods;
    }

    /** Runs the rule, and refreshes the popular copies that the rule does not expect to serve. */
    private static Choices rule(CopyLog log, double tolerance) {
        StaleRule rule = new StaleRule();
        Set<Copy> stale = new HashSet<>();
        Set<Copy> refresh = new HashSet<>();
        for (Copy copy : log.copies) {
            Copy old = copy.previous;
            if (old != null) {
                ExpiredCopy expired = old.at(old.ageSeconds);
                boolean isServed = rule.allows(expired, CLIENT, tolerance);
                rule.refetched(
                        new Revalidation(
                                expired, old.hasChanged, isServed ? 1 : 0, List.of(CLIENT)),
                        !isServed,
                        tolerance);
                if (isServed) {
                    stale.add(old);
                }
            }
            if (copy.visitRate > ExpiryTask.REFRESH_PRICE
                    && !rule.allows(copy.at(2 * CopyLog.LIFETIME_SECONDS), CLIENT, tolerance)) {
                refresh.add(copy);
            }
        }
        return new Choices(stale::contains, refresh::contains);
    }

    /** Returns a predicate for the copies for which the actor bids more than the price. */
    private static Predicate<Copy> accepted(
            Network actor, List<Copy> copies, Function<Copy, Observation> observer, double price) {
        List<Observation> observations = copies.stream().map(observer).toList();
        float[][] inputs = observations.stream().map(Observation::inputs).toArray(float[][]::new);
        float[] corrections =
                actor.evaluate(manager ->
                        actor.perceptron(manager.create(inputs), "actor")
                                .clip(-Observation.MAX_CORRECTION, Observation.MAX_CORRECTION));
        Set<Copy> accepted = new HashSet<>();
        for (int i = 0; i < corrections.length; i++) {
            if (observations.get(i).logExpectedVisits() + corrections[i] > Math.log(price)) {
                accepted.add(copies.get(i));
            }
        }
        return accepted::contains;
    }

    /** Applies a method's choices to a log and returns the result as a CSV line of percentages. */
    private static String judge(CopyLog log, String method, double level, Choices choices) {
        int fetches = 0;
        int avoided = 0;
        int unused = 0;
        double outdated = 0;
        for (Copy copy : log.copies) {
            fetches++;
            boolean isRefreshed = unused < REFRESH_BUDGET * fetches && choices.refresh().test(copy);
            if (isRefreshed && copy.isRefreshUsed()) {
                avoided++;
                outdated += copy.outdatedDespiteRefresh();
                continue;
            }
            unused += isRefreshed ? 1 : 0;
            if (copy.canBeServedStale() && choices.stale().test(copy)) {
                avoided++;
                outdated += copy.hasChanged ? 1 : 0;
            }
        }
        return String.format(
                Locale.ROOT,
                "%s,%s,%s,%.2f,%.4f,%.2f",
                log.trace.name(),
                method,
                level,
                100.0 * avoided / fetches,
                100 * outdated / log.trace.requests(),
                100.0 * unused / fetches);
    }
}
