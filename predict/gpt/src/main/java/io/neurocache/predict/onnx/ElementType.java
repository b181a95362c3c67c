package io.neurocache.predict.onnx;

/** Element types of tensors; the numbers are those of {@code TensorProto.DataType}. */
public enum ElementType {
    /** 32-bit floating point. */
    FLOAT(1),
    /** Signed 64-bit integers: rows, positions, shapes, axes. */
    INT64(7);

    final int number;

    ElementType(int number) {
        this.number = number;
    }
}
