package io.neurocache.neuroctl;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * A build step that converts the Java 5 class files in picocli's jar to the format of Java 8. The
 * JVM leaves classes without stack maps out of its ahead-of-time (AOT) cache, so every start would
 * have to unpack, parse and verify them. The instructions in the classes stay the same.
 */
public final class ClassFileUpgrade {
    private static final ClassTransform UPGRADE =
            ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL);

    private ClassFileUpgrade() {}

    /**
     * Converts the jar that the only argument names, in place. The result is reproducible.
     *
     * @throws IOException if the jar cannot be read or replaced
     */
    public static void main(String[] args) throws IOException {
        Path jar = Path.of(args[0]);
        Path draft = Path.of(jar + ".new");
        try (var classes = new URLClassLoader(new URL[] {jar.toUri().toURL()});
                var in = new ZipFile(jar.toFile());
                var out = new ZipOutputStream(Files.newOutputStream(draft))) {
            var hierarchy = ClassHierarchyResolver.ofResourceParsing(classes).cached();
            ClassFile files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(hierarchy));
            for (ZipEntry entry : Collections.list(in.entries())) {
                byte[] content = in.getInputStream(entry).readAllBytes();
                ZipEntry copy = new ZipEntry(entry.getName());
                copy.setTimeLocal(entry.getTimeLocal());
                out.putNextEntry(copy);
                out.write(entry.getName().endsWith(".class") ? upgrade(content, files) : content);
            }
        }
        Files.move(draft, jar, StandardCopyOption.ATOMIC_MOVE);
    }

    private static byte[] upgrade(byte[] content, ClassFile files) {
        var model = files.parse(content);
        if (model.majorVersion() >= ClassFile.JAVA_8_VERSION) {
            return content;
        }
        // Rebuilding a method's body computes its stack map.
        return files.transformClass(
                model,
                UPGRADE.andThen(
                        ClassTransform.endHandler(type ->
                                type.with(ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0)))));
    }
}
