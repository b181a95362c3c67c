package io.neurocache.predict.onnx;

import java.util.List;

/** An attribute of a node, named as in the operator's specification. */
public sealed interface OnnxAttribute {
    /** Returns the name of the attribute. */
    String name();

    /** Creates an attribute for an element type, which is written as its number. */
    static OnnxAttribute type(String name, ElementType type) {
        return new Int(name, type.number);
    }

    /** An integer, such as an axis. */
    record Int(String name, long value) implements OnnxAttribute {}

    /** A list of integers, such as a permutation. */
    record Ints(String name, List<Long> values) implements OnnxAttribute {
        /** Copies the list. */
        public Ints {
            values = List.copyOf(values);
        }
    }
}
