package io.neurocache.trainer;

import io.neurocache.base.staleness.ContentKind;
import io.neurocache.predict.gpt.Observation;
import io.neurocache.trainer.CopyLog.Copy;

/**
 * The PPO agent's choices for one copy. When the copy expires, the agent may refresh it ahead of
 * time. If the next request finds it expired, the agent either serves it stale or makes the client
 * wait. An avoided wait earns 1, while outdated responses and unused refreshes have a price.
 */
final class ExpiryTask implements ActorCritic.Task {
    /** The price of an unused refresh, in waits. */
    static final double REFRESH_PRICE = .05;

    private enum Stage {
        EXPIRY,
        REQUEST,
        OVER
    }

    private final Copy copy;
    private final double outdatedPrice;
    private Stage stage = Stage.EXPIRY;

    ExpiryTask(Copy copy, double outdatedPrice) {
        this.copy = copy;
        this.outdatedPrice = outdatedPrice;
    }

    /** Observes an expiring copy. A refresh is valuable if a visit and a change are both likely. */
    static Observation atExpiry(Copy copy, double outdatedPrice) {
        Copy previous = copy.previous;
        float[] inputs = new float[Observation.SIZE];
        inputs[0] = 1;
        inputs[1] = (float) Math.log(outdatedPrice) / 2 - 1;
        inputs[2] = (float) Math.log(copy.visitRate) / 2 + 1;
        inputs[3] = (float) Math.sqrt(copy.changeRate);
        inputs[4] = copy.kind == ContentKind.FILE ? 1 : 0;
        double logWaitChance = 0;
        if (previous != null) {
            inputs[5] = previous.risk / 3 + 1;
            inputs[6] = previous.hasChanged ? 1 : 0;
            inputs[7] = (float) Math.log((double) previous.ageSeconds) / 3 - 3;
            logWaitChance = Math.min(0, previous.risk + Math.log(outdatedPrice));
        }
        return new Observation(inputs, (float) (Math.log(copy.visitRate) + logWaitChance));
    }

    /** Observes a requested copy, whose initial value is the inverse of its chance of a change. */
    static Observation atRequest(Copy copy) {
        float[] inputs = new float[Observation.SIZE];
        inputs[8] = 1;
        inputs[9] = copy.risk / 3 + 1;
        System.arraycopy(copy.facts, copy.facts.length - 6, inputs, 10, 6);
        return new Observation(inputs, (float) Math.log1p(Math.exp(-copy.risk)));
    }

    @Override
    public boolean isOver() {
        return stage == Stage.OVER;
    }

    @Override
    public Observation observe() {
        return stage == Stage.EXPIRY ? atExpiry(copy, outdatedPrice) : atRequest(copy);
    }

    @Override
    public double price() {
        return stage == Stage.EXPIRY ? REFRESH_PRICE : outdatedPrice;
    }

    @Override
    public double lambda() {
        return .9;
    }

    @Override
    public double accept() {
        if (stage == Stage.REQUEST) {
            return finish(copy.hasChanged ? 1 : 0);
        }
        if (copy.isRefreshUsed()) {
            return finish(copy.outdatedDespiteRefresh());
        }
        decline();
        return -REFRESH_PRICE;
    }

    private double finish(double outdated) {
        stage = Stage.OVER;
        return 1 - outdatedPrice * outdated;
    }

    @Override
    public void decline() {
        stage = stage == Stage.EXPIRY && copy.canBeServedStale() ? Stage.REQUEST : Stage.OVER;
    }
}
