package io.neurocache.base;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;

/** A function of the C library, for what Java lacks. Each call allocates. */
public final class CFunction {
    private final MethodHandle handle;

    /** Links a function that {@link #exists}. A wrong signature can end the process. */
    @SuppressWarnings("restricted") // This class is there to call C.
    public CFunction(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        MethodHandle exact =
                linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
        handle =
                exact.asType(exact.type().generic())
                        .asSpreader(Object[].class, exact.type().parameterCount());
    }

    /** Does the same for a function with a fixed number of arguments. */
    public CFunction(String name, MemoryLayout result, MemoryLayout... arguments) {
        this(name, FunctionDescriptor.of(result, arguments));
    }

    public static boolean exists(String name) {
        return Linker.nativeLinker().defaultLookup().find(name).isPresent();
    }

    /** Calls a function that returns an integer. */
    public long call(Object... arguments) {
        return ((Number) invoke(arguments)).longValue();
    }

    /** Calls any function. One that returns a struct takes an allocator as its first argument. */
    public Object invoke(Object... arguments) {
        try {
            return (Object) handle.invokeExact(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            // The signature of the handle declares Throwable, but C functions throw nothing.
            throw new InvariantViolation("a C function threw " + e);
        }
    }
}
