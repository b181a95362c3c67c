package io.neurocache.predict.onnx;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.predict.model.ModelException;
import org.junit.jupiter.api.Test;

/** Runs written graphs in ONNX Runtime. */
class OnnxGraphTest {
    /** Picks rows of a table, and returns them as columns. */
    private static byte[] model() {
        OnnxGraph graph = new OnnxGraph("test");
        String x = graph.input("x", OnnxGraph.ANY);
        String values = graph.floats("values", new float[] {1, 2, 3, 4, 5, 6}, 6);
        String table = graph.node("Reshape", values, graph.longs("shape", -1, 2));
        String columns = graph.transpose(graph.node("Gather", table, graph.toLongs(x)), 1, 0);
        return graph.model(columns, "y", 2, OnnxGraph.ANY);
    }

    @Test
    void onnxRuntimeRunsTheGraph() throws ModelException {
        try (OrtModel model = OrtModel.load(model())) {
            assertArrayEquals(
                    new float[] {5, 1, 6, 2},
                    model.run(new OrtModel.Input("x", new float[] {2, 0}, 2)));
        }
    }

    @Test
    void theSameCallsGiveTheSameBytes() {
        assertArrayEquals(model(), model());
    }

    @Test
    void aNameMustBeDefinedOnceAndBeforeItsUse() {
        OnnxGraph graph = new OnnxGraph("test");
        graph.input("x", 1);
        assertThrows(IllegalArgumentException.class, () -> graph.input("x", 1));
        assertThrows(IllegalArgumentException.class, () -> graph.node("Relu", "later"));
        assertThrows(IllegalArgumentException.class, () -> graph.model("later", "y", 1));
    }

    @Test
    void graphsThatOnnxRuntimeWarnsAboutAreRejected() {
        OnnxGraph graph = new OnnxGraph("test");
        String x = graph.input("x", 1);
        graph.floats("idle", new float[] {1}, 1);
        assertThrows(IllegalArgumentException.class, () -> graph.model(x, "y", 1));
    }

    @Test
    void valuesMustMatchTheirShape() {
        OnnxGraph graph = new OnnxGraph("test");
        assertThrows(IllegalArgumentException.class, () -> graph.floats("w", new float[5], 2, 3));
        assertThrows(IllegalArgumentException.class, () -> graph.input("x", 0));
    }
}
