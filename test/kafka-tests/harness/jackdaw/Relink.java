package jackdaw;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.SimpleRemapper;

/**
 * Links the test jars of the previous release (see pom.xml) to the libraries of the current one. It
 * copies their classes to a directory, with the new names of moved classes, and with calls of
 * {@link MovedMethods} in place of the methods that are gone.
 */
public final class Relink {
    private static final Map<String, String> MOVED_CLASSES =
            Map.of(
                    "kafka/log/LogManager",
                    "org/apache/kafka/storage/internals/log/LogManager",
                    "org/apache/kafka/common/utils/Exit",
                    "org/apache/kafka/common/utils/internals/Exit",
                    "org/apache/kafka/common/utils/Exit$Procedure",
                    "org/apache/kafka/common/utils/internals/Exit$Procedure",
                    "org/apache/kafka/common/utils/LogContext",
                    "org/apache/kafka/common/utils/internals/LogContext",
                    "org/apache/kafka/streams/KafkaStreamsTest$StateListenerStub",
                    "jackdaw/StateCounter");

    private static final Set<String> MOVED_METHODS =
            Arrays.stream(MovedMethods.class.getDeclaredMethods())
                    .map(method -> method.getName() + Type.getMethodDescriptor(method))
                    .collect(Collectors.toSet());

    public static void main(String[] args) throws IOException {
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!path.matches(".*-integration-tests-[^/]*\\.jar")) continue;
            try (var jar = new ZipFile(path)) {
                for (var entry : Collections.list(jar.entries())) {
                    if (!entry.getName().endsWith(".class")) continue;
                    Path target = Path.of(args[0], entry.getName());
                    Files.createDirectories(target.getParent());
                    Files.write(target, relink(new ClassReader(jar.getInputStream(entry))));
                }
            }
        }
    }

    @SuppressWarnings("deprecation")
    private static byte[] relink(ClassReader reader) {
        var writer = new ClassWriter(0);
        var methods =
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String type, String generic, String[] thrown) {
                        return new Calls(super.visitMethod(access, name, type, generic, thrown));
                    }
                };
        reader.accept(new ClassRemapper(methods, new SimpleRemapper(MOVED_CLASSES)), 0);
        return writer.toByteArray();
    }

    private static final class Calls extends MethodVisitor {
        Calls(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitMethodInsn(
                int opcode, String owner, String name, String type, boolean isInterface) {
            String asStatic =
                    opcode == Opcodes.INVOKESTATIC ? type : "(L" + owner + ";" + type.substring(1);
            if (MOVED_METHODS.contains(name + asStatic))
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC, "jackdaw/MovedMethods", name, asStatic, false);
            else super.visitMethodInsn(opcode, owner, name, type, isInterface);
        }
    }
}
