package io.neurocache.predict.onnx;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import io.neurocache.predict.model.ModelException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * A network loaded by ONNX Runtime. It runs on the caller's thread only, does not spin, and uses no
 * arena, which would retain memory.
 *
 * <p>Confined to one thread: closing a session while another thread uses it crashes the process.
 */
public record OrtModel(OrtEnvironment environment, OrtSession session) implements AutoCloseable {

    /**
     * Loads a network. The first call in a process also loads the native library, which takes a few
     * tenths of a second and 35 MB.
     *
     * @throws ModelException if there is no native library for this platform, or ONNX Runtime
     *     rejects the network
     */
    public static OrtModel load(byte[] onnx) throws ModelException {
        try {
            OrtEnvironment environment = OrtLibrary.environment();
            try (OrtSession.SessionOptions options = options()) {
                return new OrtModel(environment, environment.createSession(onnx, options));
            }
        } catch (OrtException e) {
            throw new ModelException("ONNX Runtime rejected the model: " + e.getMessage(), e);
        } catch (LinkageError e) {
            throw new ModelException("ONNX Runtime is not available on this platform: " + e, e);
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

    /** An input tensor, by its name in the network. */
    @SuppressWarnings("ArrayRecordComponent") // Neither modified nor compared.
    public record Input(String name, float[] values, long... shape) {}

    /**
     * Runs the network and returns its only output.
     *
     * @throws ModelException if the network fails, or its output is not finite
     * @throws IllegalStateException if it is closed
     */
    public float[] run(Input... inputs) throws ModelException {
        Map<String, OnnxTensor> tensors = new HashMap<>();
        // ONNX Runtime would copy arrays to direct buffers, which only a collection frees.
        try (Arena arena = Arena.ofConfined()) {
            for (Input input : inputs) {
                FloatBuffer values =
                        arena.allocateFrom(ValueLayout.JAVA_FLOAT, input.values())
                                .asByteBuffer()
                                .order(ByteOrder.nativeOrder())
                                .asFloatBuffer();
                tensors.put(
                        input.name(), OnnxTensor.createTensor(environment, values, input.shape()));
            }
            try (OrtSession.Result result = session.run(tensors)) {
                return finite(((OnnxTensor) result.get(0)).getFloatBuffer());
            }
        } catch (OrtException e) {
            throw new ModelException("running the model failed: " + e.getMessage(), e);
        } finally {
            tensors.values().forEach(OnnxTensor::close);
        }
    }

    private static float[] finite(FloatBuffer output) throws ModelException {
        float[] values = new float[output.remaining()];
        output.get(values);
        for (float value : values) {
            if (!Float.isFinite(value)) {
                throw new ModelException("the output of the model is not finite");
            }
        }
        return values;
    }

    /** Frees the native memory. */
    @Override
    public void close() {
        try {
            session.close();
        } catch (OrtException e) {
            throw new UncheckedIOException(
                    new ModelException("cannot close the model: " + e.getMessage(), e));
        }
    }
}
