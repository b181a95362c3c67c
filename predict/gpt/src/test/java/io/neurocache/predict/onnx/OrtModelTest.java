package io.neurocache.predict.onnx;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.model.ModelException;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OrtModelTest {
    private static byte[] doubling() {
        OnnxGraph graph = new OnnxGraph("doubling");
        String x = graph.input("x", ElementType.FLOAT, OnnxGraph.BATCH);
        graph.node("Add", List.of(x, x), List.of("y"));
        graph.output("y", ElementType.FLOAT, OnnxGraph.BATCH);
        return graph.model(20, Map.of());
    }

    private static OrtModel.Input x(float... values) {
        return new OrtModel.Input.Floats(
                "x", FloatBuffer.wrap(values), List.of((long) values.length));
    }

    @Test
    void itComputesTheOutputs() throws ModelException {
        try (OrtModel model = OrtModel.load(doubling())) {
            float[] y = new float[3];
            model.run(List.of(x(1, 2, 3)), Map.of("y", y));
            assertArrayEquals(new float[] {2, 4, 6}, y);
        }
    }

    @Test
    void anOutputOfAnotherSizeIsRejected() throws ModelException {
        try (OrtModel model = OrtModel.load(doubling())) {
            assertThrows(
                    ModelException.class,
                    () -> model.run(List.of(x(1, 2, 3)), Map.of("y", new float[2])));
        }
    }

    @Test
    void invalidNetworksAreRejected() {
        assertThrows(ModelException.class, () -> OrtModel.load(new byte[] {1, 2, 3}));
        byte[] cut = Arrays.copyOf(doubling(), 40);
        assertThrows(ModelException.class, () -> OrtModel.load(cut));
    }

    @Test
    void theLastReferenceClosesTheModel() throws ModelException {
        OrtModel model = OrtModel.load(doubling());
        assertTrue(model.retain());
        model.close();
        float[] y = new float[1];
        model.run(List.of(x(4)), Map.of("y", y));
        assertArrayEquals(new float[] {8}, y);
        model.close();
        assertFalse(model.retain(), "it is closed");
        assertThrows(IllegalStateException.class, () -> model.run(List.of(x(4)), Map.of("y", y)));
    }
}
