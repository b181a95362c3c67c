package io.neurocache.predict.onnx;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OnnxValue;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtLoggingLevel;
import ai.onnxruntime.OrtSession;
import io.neurocache.base.Check;
import io.neurocache.predict.model.ModelException;
import java.nio.FloatBuffer;
import java.nio.LongBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A network loaded by ONNX Runtime. It runs on the caller's thread only, does not spin, and uses no
 * arena, which would retain memory.
 *
 * <p>Reference-counted, because closing a session while another thread uses it crashes the process.
 * It starts with one reference, released by {@link #close}. {@link #retain} adds another, to be
 * released in the same way; the last {@link #close} frees the native memory. Safe from any thread;
 * concurrent calls of {@link #run} need separate buffers.
 */
public final class OrtModel implements AutoCloseable {
    private final OrtEnvironment environment;
    private final OrtSession session;
    private final AtomicInteger references = new AtomicInteger(1);

    private OrtModel(OrtEnvironment environment, OrtSession session) {
        this.environment = environment;
        this.session = session;
    }

    /**
     * Loads a network. The first call in a process also loads the native library, which takes a few
     * tenths of a second and 35 MB.
     *
     * @throws ModelException if there is no native library for this platform, or ONNX Runtime
     *     rejects the network
     */
    public static OrtModel load(byte[] onnx) throws ModelException {
        try {
            OrtEnvironment environment = Shared.environment();
            try (OrtSession.SessionOptions options = options()) {
                return new OrtModel(environment, environment.createSession(onnx, options));
            }
        } catch (OrtException e) {
            throw new ModelException("ONNX Runtime rejected the model: " + e.getMessage(), e);
        } catch (LinkageError e) {
            throw new ModelException("ONNX Runtime is not available on this platform: " + e, e);
        }
    }

    /** The process-wide environment; requesting it again with a log level causes a warning. */
    private static final class Shared {
        private static @Nullable OrtEnvironment environment;

        static synchronized OrtEnvironment environment() throws OrtException {
            OrtEnvironment known = environment;
            if (known == null) {
                known = OrtEnvironment.getEnvironment(OrtLoggingLevel.ORT_LOGGING_LEVEL_ERROR);
                known.setTelemetry(false);
                environment = known;
            }
            return known;
        }
    }

    private static OrtSession.SessionOptions options() throws OrtException {
        OrtSession.SessionOptions options = new OrtSession.SessionOptions();
        options.setIntraOpNumThreads(1);
        options.setInterOpNumThreads(1);
        options.setExecutionMode(OrtSession.SessionOptions.ExecutionMode.SEQUENTIAL);
        options.setCPUArenaAllocator(false);
        options.setMemoryPatternOptimization(false);
        options.addConfigEntry("session.intra_op.allow_spinning", "0");
        options.addConfigEntry("session.inter_op.allow_spinning", "0");
        return options;
    }

    /** Adds a reference; returns false if the model is already closed. */
    public boolean retain() {
        int count = references.get();
        while (count > 0) {
            if (references.compareAndSet(count, count + 1)) {
                return true;
            }
            count = references.get();
        }
        return false;
    }

    /** An input tensor. Direct buffers are read in place. */
    public sealed interface Input {
        /** Returns the input's name in the network. */
        String name();

        /** Returns the size of each dimension. */
        List<Long> shape();

        /** Integers, from the buffer's position to its limit. */
        record Longs(String name, LongBuffer values, List<Long> shape) implements Input {}

        /** Floating-point numbers, from the buffer's position to its limit. */
        record Floats(String name, FloatBuffer values, List<Long> shape) implements Input {}
    }

    /**
     * Runs the network.
     *
     * @param outputs arrays to fill, by name of the output; each must have exactly its size
     * @throws ModelException if the network fails, or an output has another size
     */
    public void run(List<Input> inputs, Map<String, float[]> outputs) throws ModelException {
        Check.state(references.get() > 0, "the model is closed");
        Map<String, OnnxTensor> tensors = new HashMap<>();
        try {
            for (Input input : inputs) {
                tensors.put(input.name(), tensor(input));
            }
            try (OrtSession.Result result = session.run(tensors, outputs.keySet())) {
                for (Map.Entry<String, float[]> output : outputs.entrySet()) {
                    take(result.get(output.getKey()).orElseThrow(), output.getValue());
                }
            }
        } catch (OrtException e) {
            throw new ModelException("running the model failed: " + e.getMessage(), e);
        } finally {
            tensors.values().forEach(OnnxTensor::close);
        }
    }

    private OnnxTensor tensor(Input input) throws OrtException {
        long[] shape = input.shape().stream().mapToLong(Long::longValue).toArray();
        return switch (input) {
            case Input.Longs(_, LongBuffer values, _) ->
                    OnnxTensor.createTensor(environment, values, shape);
            case Input.Floats(_, FloatBuffer values, _) ->
                    OnnxTensor.createTensor(environment, values, shape);
        };
    }

    private static void take(OnnxValue value, float[] to) throws ModelException {
        if (!(value instanceof OnnxTensor tensor)
                || tensor.getInfo().getNumElements() != to.length) {
            throw new ModelException("an output of the model has the wrong size");
        }
        tensor.getFloatBuffer().get(to);
    }

    /** Releases a reference. */
    @Override
    public void close() throws ModelException {
        int left = references.decrementAndGet();
        Check.invariant(left >= 0, "model closed more often than retained");
        if (left == 0) {
            try {
                session.close();
            } catch (OrtException e) {
                throw new ModelException("cannot close the model: " + e.getMessage(), e);
            }
        }
    }
}
