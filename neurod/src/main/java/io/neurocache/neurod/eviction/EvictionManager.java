package io.neurocache.neurod.eviction;

import io.neurocache.edge.insight.EvictionPolicy;
import io.neurocache.edge.insight.ObjectWords;
import io.neurocache.neurod.config.CacheObjective;
import io.neurocache.neurod.config.Eviction;
import io.neurocache.predict.eviction.EvictionAdvisor;
import io.neurocache.predict.eviction.GuardStats;
import io.neurocache.predict.eviction.LearningPolicy;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.ValueTables;
import io.neurocache.predict.model.ValueTablesFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the configured eviction policy and reports its status. A learning policy starts with the
 * state that an earlier process saved, and its state is saved periodically. Safe from any thread,
 * but only one thread may save at a time.
 */
public final class EvictionManager {
    private static final Logger LOG = LoggerFactory.getLogger(EvictionManager.class);

    /** A crash loses at most this much learning. The value model changes little in that time. */
    private static final Duration SAVE_PERIOD = Duration.ofMinutes(5);

    private final Eviction eviction;
    private final CacheObjective objective;
    private final long slabBytes;
    private final Path file;

    private long savedNanos = System.nanoTime();
    private volatile @Nullable PolicyEviction running;

    /**
     * Creates a manager for a slab of this size.
     *
     * @param file the file with the learned state, 36 KB, created on the first save
     */
    public EvictionManager(Eviction eviction, CacheObjective objective, long slabBytes, Path file) {
        this.eviction = eviction;
        this.objective = objective;
        this.slabBytes = slabBytes;
        this.file = file;
    }

    public EvictionPolicy open(ObjectWords words) {
        Optional<ValueTables> saved = eviction == Eviction.PPO ? load() : Optional.empty();
        int shards =
                PolicyEviction.shardsFor(Runtime.getRuntime().availableProcessors(), slabBytes);
        PolicyEviction adapter =
                new PolicyEviction(
                        words,
                        objective,
                        slabBytes,
                        shards,
                        config -> {
                            Policy policy = eviction.kind().create(config);
                            if (policy instanceof LearningPolicy learning) {
                                saved.ifPresent(learning::restore);
                            }
                            return policy;
                        });
        running = adapter;
        return adapter;
    }

    private Optional<ValueTables> load() {
        try {
            ValueTables tables = ValueTablesFile.read(file);

            LOG.info("loaded the eviction model, trained on {} requests", tables.requests());
            return Optional.of(tables);
        } catch (NoSuchFileException _) {
            LOG.debug("no saved eviction model, starting untrained");
        } catch (IOException e) {
            LOG.warn(
                    "cannot load the eviction model {}, starting untrained: {}",
                    file,
                    e.getMessage());
        }
        return Optional.empty();
    }

    /**
     * Saves the learned state if {@link #SAVE_PERIOD} has passed. Takes some milliseconds; requests
     * wait only while the state is copied.
     */
    public void saveIfDue() {
        if (System.nanoTime() - savedNanos >= SAVE_PERIOD.toNanos()) {
            save();
        }
    }

    /** Saves the learned state. A failure is only logged, as the policy can learn again. */
    public void save() {
        savedNanos = System.nanoTime();
        PolicyEviction policy = running;
        Optional<ValueTables> tables = policy == null ? Optional.empty() : policy.tables();
        if (tables.isPresent()) {
            try {
                ValueTablesFile.write(file, tables.get());
            } catch (IOException e) {
                LOG.warn("cannot save the eviction model: {}", e.toString());
            }
        }
    }

    /** Returns a new advisor for the policy, if that is open and takes an agent's advice. */
    public Optional<EvictionAdvisor> advisor() {
        return Optional.ofNullable(running)
                .flatMap(PolicyEviction::corrections)
                .map(EvictionAdvisor::new);
    }

    /** Returns the name of the policy. */
    public String label() {
        return eviction.label();
    }

    /** Returns the comparison with the fixed policies, if the policy is guarded by them. */
    public Optional<GuardStats> guardStats() {
        PolicyEviction policy = running;
        return policy == null ? Optional.empty() : policy.guardStats();
    }
}
