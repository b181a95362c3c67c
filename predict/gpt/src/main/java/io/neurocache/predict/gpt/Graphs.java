package io.neurocache.predict.gpt;

import static io.neurocache.predict.gpt.Tokens.CONTEXT;
import static io.neurocache.predict.gpt.Weights.HEADS;
import static io.neurocache.predict.gpt.Weights.WIDTH;

import io.neurocache.predict.forecast.Gaps;
import io.neurocache.predict.gpt.Weights.Parameter;
import io.neurocache.predict.onnx.OnnxGraph;

/**
 * Builds the ONNX graph for GPT-2. ONNX Runtime never loads any other graph, because a model file
 * supplies only weights.
 */
final class Graphs {
    static final String GAPS = "gap_bins";
    static final String POSITIONS = "visit_positions";
    static final String FACTS = "visit_facts";
    static final String MASK = "mask";
    static final String LAST = "last_visits";
    static final String OUTPUT = "output";

    private static final int HEAD_WIDTH = WIDTH / HEADS;

    private final OnnxGraph graph;

    private Graphs(float[] weights) {
        graph = new OnnxGraph("gpt2");
        for (Parameter parameter : Weights.GPT) {
            graph.floats(parameter.name(), parameter.slice(weights), parameter.dimensions());
        }
    }

    /**
     * Returns the serialized GPT-2 graph. Its inputs are the tensors from {@link Tokens} and the
     * index of each object's last visit. It outputs a log hazard for each object and time bin.
     */
    static byte[] gpt(Weights weights) {
        return new Graphs(weights.all()).gpt();
    }

    private byte[] gpt() {
        graph.input(MASK, OnnxGraph.ANY, 1, CONTEXT, CONTEXT);
        graph.longs("by_head", -1, CONTEXT, HEADS, HEAD_WIDTH);
        graph.longs("by_token", -1, WIDTH);
        graph.floats("score_scale", new float[] {(float) (1 / Math.sqrt(HEAD_WIDTH))}, 1);
        String x = linear(graph.input(FACTS, OnnxGraph.ANY, Tokens.FACTS), "facts");
        x = add(x, rows("gaps", indexes(GAPS)));
        x = add(x, rows("positions", indexes(POSITIONS)));
        for (int layer = 0; layer < Weights.LAYERS; layer++) {
            String block = "block" + layer;
            String attended = attention(norm(x, block + ".norm1"), block);
            if (layer == Weights.LAYERS - 1) {
                // Keep only each object's last visit, because earlier visits cannot affect the
                // output after the final attention step.
                String last = indexes(LAST);
                x = rows(x, last);
                attended = rows(attended, last);
            }
            x = add(x, linear(attended, block + ".projection"));
            String up = linear(norm(x, block + ".norm2"), block + ".up");
            x = add(x, linear(graph.node("Gelu", up), block + ".down"));
        }
        String logHazards = graph.linear(norm(x, "norm"), "gaps", "hazards.bias");
        return graph.model(logHazards, OUTPUT, OnnxGraph.ANY, Gaps.BINS);
    }

    private String attention(String x, String block) {
        String query = heads(linear(x, block + ".query"), 0, 2, 1, 3);
        String key = heads(linear(x, block + ".key"), 0, 2, 3, 1);
        String value = heads(linear(x, block + ".value"), 0, 2, 1, 3);
        String scores =
                add(graph.node("Mul", graph.node("MatMul", query, key), "score_scale"), MASK);
        String mixed = graph.node("MatMul", graph.node("Softmax", scores), value);
        return graph.node("Reshape", graph.transpose(mixed, 0, 2, 1, 3), "by_token");
    }

    private String heads(String x, long... order) {
        return graph.transpose(graph.node("Reshape", x, "by_head"), order);
    }

    private String indexes(String input) {
        return graph.toLongs(graph.input(input, OnnxGraph.ANY));
    }

    private String rows(String table, String indexes) {
        return graph.node("Gather", table, indexes);
    }

    private String norm(String x, String name) {
        return graph.node("LayerNormalization", x, name + ".scale", name + ".shift");
    }

    private String linear(String x, String name) {
        return graph.linear(x, name + ".weight", name + ".bias");
    }

    private String add(String a, String b) {
        return graph.node("Add", a, b);
    }
}
