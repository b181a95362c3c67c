import static java.nio.charset.StandardCharsets.US_ASCII;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.lang.reflect.AccessFlag;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Java agent that counts Netty's calls to its native libraries. It responds to every connection
 * on a loopback port with that count and the number of bytes that the JVM has allocated on the
 * heap. The sites.py script attaches it to the Java servers.
 */
public final class JvmCounts implements ClassFileTransformer {
    private static final Pattern USES_NATIVE_CODE =
            Pattern.compile("io.netty.*\\b(epoll|unix|ssl|tcnative|quic)\\b[^$]*(\\$\\w+)*");

    /** This counter is deliberately not atomic, to avoid slowing the server down. */
    private static long nativeCalls;

    private final Map<String, Set<String>> nativeMethods = new ConcurrentHashMap<>();

    public static void agentmain(String port, Instrumentation jvm) throws Exception {
        jvm.addTransformer(new JvmCounts(), true);
        jvm.retransformClasses(
                Arrays.stream(jvm.getAllLoadedClasses())
                        .filter(type -> USES_NATIVE_CODE.matcher(type.getName()).matches())
                        .toArray(Class<?>[]::new));
        var listener =
                new ServerSocket(Integer.parseInt(port), 1, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(() -> serve(listener));
    }

    public static void countNativeCall() {
        nativeCalls++;
    }

    private static void serve(ServerSocket listener) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        while (true) {
            try (var client = listener.accept()) {
                String counts = nativeCalls + " " + threads.getTotalThreadAllocatedBytes();
                client.getOutputStream().write(counts.getBytes(US_ASCII));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public byte[] transform(
            ClassLoader loader, String name, Class<?> type, ProtectionDomain domain, byte[] bytes) {
        if (!USES_NATIVE_CODE.matcher(name).matches()) {
            return null;
        }
        ClassFile files = ClassFile.of();
        return files.transformClass(
                files.parse(bytes), ClassTransform.transformingMethodBodies(this::instrument));
    }

    private void instrument(CodeBuilder code, CodeElement element) {
        if (element instanceof InvokeInstruction call
                && nativeMethods
                        .computeIfAbsent(call.owner().asInternalName(), JvmCounts::nativeMethodsOf)
                        .contains(call.name().stringValue() + call.type())) {
            code.invokestatic(ClassDesc.of("JvmCounts"), "countNativeCall", ConstantDescs.MTD_void);
        }
        code.with(element);
    }

    private static Set<String> nativeMethodsOf(String className) {
        if (!USES_NATIVE_CODE.matcher(className).matches()) {
            return Set.of();
        }
        try (var file = ClassLoader.getSystemResourceAsStream(className + ".class")) {
            return ClassFile.of().parse(file.readAllBytes()).methods().stream()
                    .filter(method -> method.flags().has(AccessFlag.NATIVE))
                    .map(method -> method.methodName().stringValue() + method.methodType())
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
