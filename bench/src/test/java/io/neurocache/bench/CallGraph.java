package io.neurocache.bench;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the methods and constructors of a set of classes that no entry point can reach.
 *
 * <p>A call reaches every method that it may be dispatched to, and the declarations that these
 * override. Classes outside the set are read from the class path.
 */
final class CallGraph {

    private final Map<ClassDesc, ClassModel> own = new HashMap<>();
    private final Map<ClassDesc, ClassModel> foreign = new HashMap<>();

    /** For each type, itself and all that it extends or implements. */
    private final Map<ClassDesc, Set<ClassDesc>> supertypes = new HashMap<>();

    /** For each type, the classes of the set that are, extend or implement it. */
    private final Map<ClassDesc, List<ClassDesc>> subtypes = new HashMap<>();

    private final Map<Method, MethodModel> methods = new HashMap<>();

    /** A method or constructor, as it is declared or as a call names it. */
    record Method(ClassDesc owner, String name, MethodTypeDesc type) {
        /** Returns a name such as {@code Slab.get}, or {@code Slab.<init>} for a constructor. */
        String shortName() {
            return owner.displayName() + "." + name;
        }

        private Method in(ClassDesc other) {
            return new Method(other, name, type);
        }

        @Override
        public String toString() {
            return owner.packageName()
                    + "."
                    + shortName()
                    + type.parameterList().stream()
                            .map(ClassDesc::displayName)
                            .collect(Collectors.joining(", ", "(", ")"));
        }
    }

    CallGraph(Collection<ClassModel> classes) {
        classes.forEach(model -> own.put(model.thisClass().asSymbol(), model));
        own.forEach((type, model) -> {
            for (ClassDesc above : supertypes(type)) {
                subtypes.computeIfAbsent(above, _ -> new ArrayList<>()).add(type);
            }
            model.methods().forEach(method -> methods.put(declared(type, method), method));
        });
    }

    /**
     * Returns the methods that cannot be reached, except those that the compiler has generated.
     *
     * @param isCalled names more entry points
     */
    List<Method> unreachable(Predicate<Method> isCalled) {
        Deque<Method> calls = new ArrayDeque<>();
        methods.forEach((method, model) -> {
            if (isEntryPoint(method, model) || isCalled.test(method)) {
                calls.add(method);
            }
        });
        own.keySet().forEach(type -> calls.addAll(callbacks(type)));

        Set<Method> followed = new HashSet<>();
        Set<Method> reached = new HashSet<>();
        while (!calls.isEmpty()) {
            Method call = calls.remove();
            if (followed.add(call)) {
                for (Method target : targets(call)) {
                    if (reached.add(target)) {
                        calls.addAll(callsOf(requireNonNull(methods.get(target))));
                    }
                }
            }
        }
        return methods.entrySet().stream()
                .filter(method -> !method.getValue().flags().has(AccessFlag.SYNTHETIC))
                .map(Map.Entry::getKey)
                .filter(method -> !reached.contains(method))
                .toList();
    }

    /**
     * Returns whether the JVM or a library may call a method, or the language requires it.
     * Constructors without arguments serve picocli and service loaders, or forbid instances.
     */
    private boolean isEntryPoint(Method method, MethodModel model) {
        ClassModel owner = model(method.owner());
        boolean hasNoArguments = method.type().parameterCount() == 0;
        return switch (method.name()) {
                    case "main", ConstantDescs.CLASS_INIT_NAME -> true;
                    case "values", "valueOf" -> owner.flags().has(AccessFlag.ENUM);
                    case ConstantDescs.INIT_NAME -> hasNoArguments;
                    default -> owner.flags().has(AccessFlag.ANNOTATION);
                }
                || isPartOfRecord(method, owner)
                || hasFrameworkAnnotation(model);
    }

    /** Returns whether a method is an accessor or the canonical constructor, as Jackson uses. */
    private static boolean isPartOfRecord(Method method, ClassModel owner) {
        List<RecordComponentInfo> components =
                owner.findAttribute(Attributes.record()).stream()
                        .flatMap(record -> record.components().stream())
                        .toList();
        List<ClassDesc> parameters = method.type().parameterList();
        if (method.name().equals(ConstantDescs.INIT_NAME)) {
            return parameters.equals(
                    components.stream().map(RecordComponentInfo::descriptorSymbol).toList());
        }
        return parameters.isEmpty()
                && components.stream().anyMatch(each -> each.name().equalsString(method.name()));
    }

    /** Returns whether picocli or Jackson may find a method by its annotation. */
    private static boolean hasFrameworkAnnotation(AttributedElement element) {
        return element.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
                .flatMap(attribute -> attribute.annotations().stream())
                .map(annotation -> annotation.classSymbol().packageName())
                .anyMatch(name -> !name.equals("java.lang") && !name.startsWith("org.jspecify"));
    }

    /** Returns the calls that a library can make on a class through its own types. */
    private List<Method> callbacks(ClassDesc type) {
        return supertypes(type).stream()
                .filter(above -> !own.containsKey(above))
                .flatMap(above -> model(above).methods().stream())
                .filter(method -> !method.methodName().equalsString(ConstantDescs.INIT_NAME))
                .map(method -> declared(type, method))
                .filter(call -> declarations(call).findAny().isPresent())
                .toList();
    }

    private List<Method> targets(Method call) {
        if (call.name().equals(ConstantDescs.INIT_NAME)) {
            return methods.containsKey(call) ? List.of(call) : List.of();
        }
        // Calls through the types of libraries are covered by the callbacks.
        return own.containsKey(call.owner())
                ? requireNonNull(subtypes.get(call.owner())).stream()
                        .flatMap(receiver -> declarations(call.in(receiver)))
                        .toList()
                : List.of();
    }

    /** Returns the declarations of a method in the class that a call names, and above it. */
    private Stream<Method> declarations(Method call) {
        return supertypes(call.owner()).stream().map(call::in).filter(methods::containsKey);
    }

    /** Returns the calls in the code of a method, including lambdas and method references. */
    private static List<Method> callsOf(MethodModel method) {
        List<Method> calls = new ArrayList<>();
        for (CodeElement element :
                method.code().map(code -> code.elementList()).orElse(List.of())) {
            if (element instanceof InvokeInstruction call) {
                calls.add(
                        new Method(
                                call.owner().asSymbol(),
                                call.name().stringValue(),
                                call.typeSymbol()));
            } else if (element instanceof InvokeDynamicInstruction dynamic) {
                for (Object argument : dynamic.bootstrapArgs()) {
                    if (argument instanceof DirectMethodHandleDesc handle
                            && handle.lookupDescriptor().startsWith("(")) {
                        MethodTypeDesc type =
                                MethodTypeDesc.ofDescriptor(handle.lookupDescriptor());
                        calls.add(new Method(handle.owner(), handle.methodName(), type));
                    }
                }
            }
        }
        return calls;
    }

    private static Method declared(ClassDesc owner, MethodModel method) {
        return new Method(owner, method.methodName().stringValue(), method.methodTypeSymbol());
    }

    private Set<ClassDesc> supertypes(ClassDesc type) {
        Set<ClassDesc> all = supertypes.get(type);
        if (all == null) {
            all = new HashSet<>(Set.of(type));
            ClassModel model = model(type);
            List<ClassEntry> direct = new ArrayList<>(model.interfaces());
            model.superclass().ifPresent(direct::add);
            for (ClassEntry above : direct) {
                all.addAll(supertypes(above.asSymbol()));
            }
            supertypes.put(type, all);
        }
        return all;
    }

    private ClassModel model(ClassDesc type) {
        return own.containsKey(type)
                ? own.get(type)
                : foreign.computeIfAbsent(type, CallGraph::load);
    }

    private static ClassModel load(ClassDesc type) {
        String descriptor = type.descriptorString();
        String name = descriptor.substring(1, descriptor.length() - 1) + ".class";
        try (InputStream in = ClassLoader.getSystemResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException(name + " is not on the class path");
            }
            return ClassFile.of().parse(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
