import java.io.IOException;
import java.lang.invoke.MethodType;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Turns lambdas into plain classes, and the {@code equals} and {@code hashCode} of records into plain code.
 *
 * <p>Java would otherwise build both from method handles while it runs. Only the full compiler makes those cheap, and the launcher's cache
 * cannot tell the quick one to translate them early. Called by the build with the path of the executable jar.
 */
final class CompileLambdas {
    /** The modules through which each job runs. Each lambda adds a file to the jar, and each start reads the list of those. */
    private static final List<String> MODULES = List.of("protocol", "client", "gateway");

    private static final Type OBJECT = Type.getType(Object.class);
    private static final Type OBJECTS = Type.getType(Objects.class);
    private static final Method NO_ARGUMENTS = Method.getMethod("void <init>()");

    /** The classes of these modules by name, with those that are made here. */
    private final Map<String, ClassNode> classes = new TreeMap<>();

    private CompileLambdas() {}

    public static void main(String[] arguments) throws IOException {
        CompileLambdas compiler = new CompileLambdas();
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(arguments[0]))) {
            FileTime time = Files.getLastModifiedTime(jar.getPath("META-INF/MANIFEST.MF"));
            for (String module : MODULES) {
                compiler.read(jar.getPath("io/unibus", module));
            }
            List.copyOf(compiler.classes.values()).forEach(compiler::compile);
            for (ClassNode node : compiler.classes.values()) {
                ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
                node.accept(writer);
                Path file = Files.write(jar.getPath(node.name + ".class"), writer.toByteArray());
                // Two builds give the same bytes.
                Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(time, time, time);
            }
        }
    }

    private void read(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.filter(each -> each.toString().endsWith(".class")).toList()) {
                ClassNode node = new ClassNode();
                new ClassReader(Files.readAllBytes(file)).accept(node, 0);
                classes.put(node.name, node);
            }
        }
    }

    private void compile(ClassNode owner) {
        int lambdas = 0;
        for (MethodNode method : owner.methods) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (!(instruction instanceof InvokeDynamicInsnNode site)) {
                    continue;
                }
                if (site.bsm.getName().equals("metafactory")) {
                    ClassNode lambda = classOf(site, owner, owner.name + "$$Lambda" + ++lambdas);
                    method.instructions.set(site, new MethodInsnNode(Opcodes.INVOKESTATIC, lambda.name, "$of", site.desc));
                } else if (site.bsm.getOwner().equals("java/lang/runtime/ObjectMethods") && !site.name.equals("toString")) {
                    rewriteRecordMethod(method, site);
                }
            }
        }
    }

    /** Adds a class that keeps what a lambda captures. It joins the nest of its owner, so that it may call private methods. */
    private ClassNode classOf(InvokeDynamicInsnNode site, ClassNode owner, String name) {
        ClassNode lambda = new ClassNode();
        String[] interfaces = {Type.getReturnType(site.desc).getInternalName()};
        lambda.visit(Opcodes.V17, Opcodes.ACC_FINAL | Opcodes.ACC_SUPER | Opcodes.ACC_SYNTHETIC, name, null, OBJECT.getInternalName(), interfaces);
        lambda.visitNestHost(Objects.requireNonNullElse(owner.nestHostClass, owner.name));
        classes.get(lambda.nestHostClass).visitNestMember(name);
        classes.put(name, lambda);
        addFactory(lambda, site, addConstructor(lambda, Type.getArgumentTypes(site.desc)));
        addCall(lambda, site);
        return lambda;
    }

    private static Method addConstructor(ClassNode lambda, Type[] captured) {
        Method constructor = new Method("<init>", Type.VOID_TYPE, captured);
        GeneratorAdapter code = new GeneratorAdapter(Opcodes.ACC_PRIVATE, constructor, null, null, lambda);
        code.loadThis();
        code.invokeConstructor(OBJECT, NO_ARGUMENTS);
        for (int i = 0; i < captured.length; i++) {
            lambda.visitField(Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL, "captured" + i, captured[i].getDescriptor(), null, null);
            code.loadThis();
            code.loadArg(i);
            code.putField(Type.getObjectType(lambda.name), "captured" + i, captured[i]);
        }
        code.returnValue();
        return constructor;
    }

    /** Adds the method that replaces the site. As in Java, a lambda that captures nothing has one instance. */
    private static void addFactory(ClassNode lambda, InvokeDynamicInsnNode site, Method constructor) {
        Type self = Type.getObjectType(lambda.name);
        GeneratorAdapter factory = new GeneratorAdapter(Opcodes.ACC_STATIC, new Method("$of", site.desc), null, null, lambda);
        if (constructor.equals(NO_ARGUMENTS)) {
            lambda.visitField(Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL, "INSTANCE", self.getDescriptor(), null, null);
            GeneratorAdapter initializer = new GeneratorAdapter(Opcodes.ACC_STATIC, Method.getMethod("void <clinit>()"), null, null, lambda);
            construct(initializer, self, constructor);
            initializer.putStatic(self, "INSTANCE", self);
            initializer.returnValue();
            factory.getStatic(self, "INSTANCE", self);
        } else {
            construct(factory, self, constructor);
        }
        factory.returnValue();
    }

    private static void construct(GeneratorAdapter code, Type type, Method constructor) {
        code.newInstance(type);
        code.dup();
        code.loadArgs();
        code.invokeConstructor(type, constructor);
    }

    /** Adds the method of the interface, which passes the captured values and its arguments to the target. */
    private static void addCall(ClassNode lambda, InvokeDynamicInsnNode site) {
        Type declared = (Type) site.bsmArgs[0];
        Handle target = (Handle) site.bsmArgs[1];
        Type actual = (Type) site.bsmArgs[2];
        Type targetClass = Type.getObjectType(target.getOwner());
        List<Type> parameters = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        Type result = Type.getReturnType(target.getDesc());
        GeneratorAdapter code = new GeneratorAdapter(Opcodes.ACC_PUBLIC, new Method(site.name, declared.getDescriptor()), null, null, lambda);
        int opcode = switch (target.getTag()) {
            case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
            case Opcodes.H_NEWINVOKESPECIAL -> Opcodes.INVOKESPECIAL;
            default -> target.isInterface() ? Opcodes.INVOKEINTERFACE : Opcodes.INVOKEVIRTUAL;
        };
        if (opcode == Opcodes.INVOKESPECIAL) {
            code.newInstance(targetClass);
            code.dup();
            result = targetClass;
        } else if (opcode != Opcodes.INVOKESTATIC) {
            parameters.add(0, targetClass);
        }
        Type[] captured = Type.getArgumentTypes(site.desc);
        for (int i = 0; i < captured.length; i++) {
            code.loadThis();
            code.getField(Type.getObjectType(lambda.name), "captured" + i, captured[i]);
        }
        for (int i = 0; i < declared.getArgumentTypes().length; i++) {
            Type from = actual.getArgumentTypes()[i];
            Type to = parameters.get(captured.length + i);
            code.loadArg(i);
            convert(code, declared.getArgumentTypes()[i], from);
            convert(code, from, to);
        }
        code.visitMethodInsn(opcode, target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
        if (!declared.getReturnType().equals(Type.VOID_TYPE)) {
            convert(code, result, declared.getReturnType());
        }
        code.returnValue();
    }

    private static void convert(GeneratorAdapter code, Type from, Type to) {
        if (isPrimitive(from) && isPrimitive(to)) {
            code.cast(from, to);
        } else if (isPrimitive(from)) {
            code.valueOf(from);
        } else if (from.equals(Type.getType(Character.class)) && isPrimitive(to)) {
            code.unbox(Type.CHAR_TYPE);
            code.cast(Type.CHAR_TYPE, to);
        } else if (isPrimitive(to)) {
            code.unbox(to);
        } else if (!from.equals(to)) {
            code.checkCast(to);
        }
    }

    private static boolean isPrimitive(Type type) {
        return type.getSort() < Type.ARRAY;
    }

    /** Replaces the whole body, which has nothing but the site. */
    private static void rewriteRecordMethod(MethodNode method, InvokeDynamicInsnNode site) {
        method.instructions.clear();
        method.localVariables = null;
        GeneratorAdapter code = new GeneratorAdapter(method, method.access, method.name, method.desc);
        Type record = (Type) site.bsmArgs[0];
        List<Handle> fields = Arrays.stream(site.bsmArgs).skip(2).map(Handle.class::cast).toList();
        if (site.name.equals("equals")) {
            writeEquals(code, record, fields);
        } else {
            writeHashCode(code, fields);
        }
    }

    private static void writeEquals(GeneratorAdapter code, Type record, List<Handle> fields) {
        Label differs = code.newLabel();
        code.loadArg(0);
        code.instanceOf(record);
        code.ifZCmp(GeneratorAdapter.EQ, differs);
        for (Handle field : fields) {
            Type type = Type.getType(field.getDesc());
            code.loadThis();
            code.getField(record, field.getName(), type);
            code.loadArg(0);
            code.checkCast(record);
            code.getField(record, field.getName(), type);
            if (isPrimitive(type)) {
                code.invokeStatic(boxOf(type), new Method("compare", Type.INT_TYPE, new Type[] {type, type}));
                code.ifZCmp(GeneratorAdapter.NE, differs);
            } else {
                code.invokeStatic(OBJECTS, Method.getMethod("boolean equals(Object, Object)"));
                code.ifZCmp(GeneratorAdapter.EQ, differs);
            }
        }
        code.push(true);
        code.returnValue();
        code.mark(differs);
        code.getDelegate().visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        code.push(false);
        code.returnValue();
    }

    private static void writeHashCode(GeneratorAdapter code, List<Handle> fields) {
        code.push(0);
        for (Handle field : fields) {
            Type type = Type.getType(field.getDesc());
            code.push(31);
            code.math(GeneratorAdapter.MUL, Type.INT_TYPE);
            code.loadThis();
            code.getField(Type.getObjectType(field.getOwner()), field.getName(), type);
            code.invokeStatic(
                    isPrimitive(type) ? boxOf(type) : OBJECTS,
                    new Method("hashCode", Type.INT_TYPE, new Type[] {isPrimitive(type) ? type : OBJECT}));
            code.math(GeneratorAdapter.ADD, Type.INT_TYPE);
        }
        code.returnValue();
    }

    private static Type boxOf(Type primitive) {
        return Type.getType(MethodType.fromMethodDescriptorString("()" + primitive, null).wrap().returnType());
    }
}
