package io.neurocache.predict.onnx;

import io.neurocache.base.Check;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds a network in the order of its computation, and writes it as an ONNX file.
 *
 * <p>Values are referred to by name; each name is defined once, before it is used. The same calls
 * give the same bytes. Confined to one thread. All methods throw IllegalArgumentException for a
 * name that is unknown or already defined, and for values that do not match their shape.
 */
public final class OnnxGraph {
    /** A dimension whose size is set by each run. */
    public static final long ANY = -1;

    private static final int IR_VERSION = 9;

    /** The version of the standard operators. */
    private static final int OPSET = 20;

    // The element types, from TensorProto.DataType.
    private static final int FLOAT = 1;
    private static final int INT64 = 7;

    /** Protobuf keeps the order of the nodes, whatever lies between them. */
    private final ProtobufMessage graph = new ProtobufMessage();

    private final Set<String> names = new HashSet<>();
    private final Set<String> unused = new HashSet<>();

    public OnnxGraph(String name) {
        graph.text(2, name);
    }

    /**
     * Declares an input of floating-point numbers.
     *
     * @param dimensions each 1 or more, or {@link #ANY}
     * @return the name
     */
    public String input(String name, long... dimensions) {
        define(name);
        graph.message(11, valueInfo(name, dimensions));
        return name;
    }

    /** Adds a copy of floating-point constants; returns the name. */
    public String floats(String name, float[] values, long... dimensions) {
        ByteBuffer raw = ByteBuffer.allocate(values.length * Float.BYTES);
        raw.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(values);
        return constant(name, FLOAT, values.length, raw.array(), dimensions);
    }

    /** Adds a constant list of integers; returns the name. */
    public String longs(String name, long... values) {
        ByteBuffer raw = ByteBuffer.allocate(values.length * Long.BYTES);
        raw.order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().put(values);
        return constant(name, INT64, values.length, raw.array(), values.length);
    }

    private String constant(String name, int type, int count, byte[] raw, long... dimensions) {
        long product = Arrays.stream(dimensions).reduce(1, Math::multiplyExact);
        Check.argument(product == count, "number of values does not match the shape", count);
        define(name);
        unused.add(name);
        ProtobufMessage tensor = new ProtobufMessage();
        for (long dimension : dimensions) {
            tensor.number(1, dimension);
        }
        graph.message(5, tensor.number(2, type).text(8, name).bytes(9, raw));
        return name;
    }

    /** Adds a node with one output and returns its generated name. */
    public String node(String operator, String... arguments) {
        return node(operator, List.of(arguments), new ProtobufMessage());
    }

    /** Adds a node for {@code x} times the transposed weights, plus a bias. */
    public String linear(String x, String weights, String bias) {
        return node("Gemm", List.of(x, weights, bias), attribute("transB", 1));
    }

    /** Adds a node that converts floating-point numbers to integers. */
    public String toLongs(String x) {
        return node("Cast", List.of(x), attribute("to", INT64));
    }

    /** Adds a node that puts the dimensions of a value in another order. */
    public String transpose(String x, long... order) {
        ProtobufMessage list = new ProtobufMessage().text(1, "perm");
        Arrays.stream(order).forEach(axis -> list.number(8, axis));
        return node("Transpose", List.of(x), new ProtobufMessage().message(5, list.number(20, 7)));
    }

    /** Starts a node that has an integer attribute. */
    private static ProtobufMessage attribute(String name, long value) {
        return new ProtobufMessage()
                .message(5, new ProtobufMessage().text(1, name).number(3, value).number(20, 2));
    }

    private String node(String operator, List<String> arguments, ProtobufMessage node) {
        return node(operator, arguments, node, operator + '_' + names.size());
    }

    private String node(
            String operator, List<String> arguments, ProtobufMessage node, String result) {
        for (String argument : arguments) {
            Check.argument(names.contains(argument), "\"" + argument + "\" is not defined");
            unused.remove(argument);
            node.text(1, argument);
        }
        define(result);
        graph.message(1, node.text(2, result).text(3, "node_" + names.size()).text(4, operator));
        return result;
    }

    private static ProtobufMessage valueInfo(String name, long[] dimensions) {
        ProtobufMessage shape = new ProtobufMessage();
        for (long size : dimensions) {
            ProtobufMessage dimension = new ProtobufMessage();
            if (size != ANY) {
                Check.argument(size > 0, "dimensions must be positive", size);
                dimension.number(1, size);
            }
            shape.message(1, dimension);
        }
        ProtobufMessage tensor = new ProtobufMessage().number(1, FLOAT).message(2, shape);
        return new ProtobufMessage()
                .text(1, name)
                .message(2, new ProtobufMessage().message(1, tensor));
    }

    private void define(String name) {
        Check.argument(names.add(name), "\"" + name + "\" is already defined");
    }

    /**
     * Completes the graph with its only output, and returns the ONNX file.
     *
     * @param value the computed value that becomes the output
     * @throws IllegalArgumentException if a constant is unused, for which ONNX Runtime would log a
     *     warning on each load
     */
    public byte[] model(String value, String outputName, long... dimensions) {
        node("Identity", List.of(value), new ProtobufMessage(), outputName);
        Check.argument(unused.isEmpty(), "unused constants: " + unused);
        graph.message(12, valueInfo(outputName, dimensions));
        return new ProtobufMessage()
                .number(1, IR_VERSION)
                .text(2, "neurocache")
                .message(7, graph)
                .message(8, new ProtobufMessage().text(1, "").number(2, OPSET))
                .toByteArray();
    }
}
