package io.neurocache.trainer;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.nn.Activation;
import ai.djl.training.optimizer.Optimizer;
import ai.djl.training.tracker.Tracker;
import io.neurocache.predict.gpt.Observation;
import io.neurocache.predict.gpt.Weights;
import io.neurocache.predict.gpt.Weights.Parameter;
import io.neurocache.trainer.Episode.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;

/**
 * Trains the agent with proximal policy optimization (PPO). It uses the clipped objective from
 * Schulman et al., "Proximal Policy Optimization Algorithms", 2017, and the advantage estimator
 * from Schulman et al., "High-Dimensional Continuous Control Using Generalized Advantage
 * Estimation", 2016.
 *
 * <p>At each step of an {@link Episode}, the agent decides whether to pay a price to refresh or
 * keep an object. The price is not an input to the actor. Instead, the actor outputs the highest
 * price that it would pay, and the probability of paying increases with the ratio of that bid to
 * the actual price. As a result, a single actor works for any budget and cache size. The critic
 * does receive the price, relative to the object's estimated value.
 */
final class ActorCritic {
    private static final int EPISODES_PER_ROUND = 4_096;
    private static final int MAX_EPISODE_STEPS = 24;
    private static final int EPOCHS = 2;
    private static final int MINIBATCHES = 8;
    private static final float LEARNING_RATE = 3e-3f;
    private static final float CLIP = .2f;
    private static final double DISCOUNT = .97;

    /**
     * How much the log-odds of paying increase when the ratio of an object's value to the price
     * grows by a factor of e.
     */
    private static final float SHARPNESS = 3;

    private static final List<Parameter> CRITIC =
            Weights.perceptron("critic", Observation.SIZE + 1);

    private final Network actor;
    private final Network critic;
    private final RandomGenerator random;

    /**
     * A training episode, in which the agent repeatedly decides whether an action, such as
     * refreshing an object, is worth its price.
     */
    interface Task {
        /**
         * Returns whether the task has ended, either because no decisions remain or because the log
         * ends before the next outcome is known.
         */
        boolean isOver();

        Observation observe();

        double price();

        /**
         * Returns the lambda parameter of generalized advantage estimation, which controls how much
         * later rewards contribute to a decision's advantage.
         */
        double lambda();

        /** Pays the price, advances to the next decision, and returns the reward. */
        double accept();

        /** Declines to pay and advances to the next decision. The reward is 0. */
        void decline();
    }

    /** A single decision by the agent, together with its outcome. */
    private static final class Step {
        final float[] inputs;

        /** The logarithm of the ratio between the object's uncorrected value and the price. */
        final float margin;

        boolean isAccepted;
        double probability;
        double value;
        double reward;
        double advantage;

        Step(Task episode) {
            Observation observation = episode.observe();
            inputs = observation.inputs();
            margin = (float) (observation.logExpectedVisits() - Math.log(episode.price()));
        }
    }

    /** An episode and the steps that the agent has taken in it. */
    private record Trajectory(Task episode, List<Step> steps) {}

    ActorCritic(NDManager manager, float[] actorWeights, RandomGenerator random) {
        this.actor = new Network(manager, Weights.ACTOR, actorWeights);
        this.critic = new Network(manager, CRITIC, Network.initialWeights(CRITIC, random));
        this.random = random;
    }

    /**
     * Trains the actor and returns its weights. Episodes are drawn equally from all logs.
     *
     * @param progress a callback that receives the completed fraction, from 0 to 1
     */
    float[] train(List<World> worlds, int rounds, DoubleConsumer progress) {
        return train(
                number -> {
                    World world = worlds.get(random.nextInt(worlds.size()));
                    return number % 2 == 0
                            ? new Episode.Refresh(world, random)
                            : new Episode.Keep(world, random);
                },
                rounds,
                progress);
    }

    /**
     * Trains the actor on the episodes that the given function creates. The function receives each
     * episode's index within its round.
     */
    float[] train(IntFunction<Task> episodes, int rounds, DoubleConsumer progress) {
        int updates = rounds * EPOCHS * MINIBATCHES;
        Tracker decay = update -> LEARNING_RATE * (updates + 1 - update) / updates;
        Optimizer adam = Optimizer.adam().optLearningRateTracker(decay).optBeta2(.99f).build();
        for (int round = 1; round <= rounds; round++) {
            List<Step> steps = play(episodes);
            int size = steps.size() / MINIBATCHES;
            for (int epoch = 0; epoch < EPOCHS && size > 0; epoch++) {
                Collections.shuffle(steps, random);
                for (int part = 0; part < MINIBATCHES; part++) {
                    List<Step> batch = steps.subList(part * size, (part + 1) * size);
                    actor.minimize(adam, manager -> policyLoss(manager, batch));
                    critic.minimize(adam, manager -> valueLoss(manager, batch));
                }
            }
            progress.accept((double) round / rounds);
        }
        return actor.weights();
    }

    /** Runs many episodes in lockstep so that the networks can be evaluated in batches. */
    private List<Step> play(IntFunction<Task> episodes) {
        List<Trajectory> all = new ArrayList<>();
        for (int i = 0; i < EPISODES_PER_ROUND; i++) {
            all.add(new Trajectory(episodes.apply(i), new ArrayList<>()));
        }
        List<Trajectory> running = new ArrayList<>(all);
        for (int step = 0; step < MAX_EPISODE_STEPS; step++) {
            running.removeIf(trajectory -> trajectory.episode().isOver());
            if (running.isEmpty()) {
                break;
            }
            advance(running);
        }
        List<Step> steps = new ArrayList<>();
        for (Trajectory trajectory : all) {
            estimateAdvantages(trajectory);
            steps.addAll(trajectory.steps());
        }
        return steps;
    }

    private void advance(List<Trajectory> running) {
        List<Step> steps = running.stream().map(each -> new Step(each.episode())).toList();
        float[] chances = actor.evaluate(manager -> Activation.sigmoid(logOdds(manager, steps)));
        float[] values = critic.evaluate(manager -> values(manager, steps));
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            step.isAccepted = random.nextFloat() < chances[i];
            step.probability = step.isAccepted ? chances[i] : 1 - chances[i];
            step.value = values[i];
            if (step.isAccepted) {
                step.reward = running.get(i).episode().accept();
            } else {
                running.get(i).episode().decline();
            }
            running.get(i).steps().add(step);
        }
    }

    private static void estimateAdvantages(Trajectory trajectory) {
        double nextValue = 0;
        double advantage = 0;
        for (Step step : trajectory.steps().reversed()) {
            double surprise = step.reward + DISCOUNT * nextValue - step.value;
            advantage = surprise + DISCOUNT * trajectory.episode().lambda() * advantage;
            step.advantage = advantage;
            nextValue = step.value;
        }
    }

    private NDArray policyLoss(NDManager manager, List<Step> steps) {
        NDArray signs = column(manager, steps, step -> step.isAccepted ? 1 : -1);
        NDArray ratio =
                Activation.sigmoid(logOdds(manager, steps).mul(signs))
                        .div(column(manager, steps, step -> step.probability));
        NDArray advantages = column(manager, steps, step -> step.advantage);
        NDArray clipped = ratio.clip(1 - CLIP, 1 + CLIP).mul(advantages);
        return ratio.mul(advantages).minimum(clipped).mean().neg();
    }

    private NDArray valueLoss(NDManager manager, List<Step> steps) {
        NDArray returns = column(manager, steps, step -> step.value + step.advantage);
        return values(manager, steps).sub(returns).square().mean();
    }

    private NDArray logOdds(NDManager manager, List<Step> steps) {
        return actor.perceptron(inputs(manager, steps), "actor")
                .clip(-Observation.MAX_CORRECTION, Observation.MAX_CORRECTION)
                .add(column(manager, steps, step -> step.margin))
                .mul(SHARPNESS);
    }

    private NDArray values(NDManager manager, List<Step> steps) {
        NDArray margins = column(manager, steps, step -> Math.clamp(step.margin / 2, -3, 3));
        return critic.perceptron(inputs(manager, steps).concat(margins.expandDims(1), 1), "critic");
    }

    private static NDArray inputs(NDManager manager, List<Step> steps) {
        return manager.create(steps.stream().map(step -> step.inputs).toArray(float[][]::new));
    }

    private static NDArray column(
            NDManager manager, List<Step> steps, ToDoubleFunction<Step> field) {
        float[] values = new float[steps.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = (float) field.applyAsDouble(steps.get(i));
        }
        return manager.create(values);
    }
}
