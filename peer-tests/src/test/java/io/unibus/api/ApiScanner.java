package io.unibus.api;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes what programs can use of some types, and of all types of unibus that their signatures lead to. A type is a
 * set of lines, chosen so that a compatible change only adds lines. The members of the JDK's own types are left out,
 * since they differ between its versions.
 */
final class ApiScanner {
    private static final String OWN = "io.unibus.";
    private static final Pattern PLAIN_PREFIX = Pattern.compile("\\b(java\\.(lang|util)\\.(?=[A-Z])|io\\.unibus\\.)");
    private static final Set<String> OF_EVERY_OBJECT =
            Set.of("boolean equals(Object)", "int hashCode()", "String toString()");

    private final Deque<Class<?>> pending = new ArrayDeque<>();

    private ApiScanner() {}

    /**
     * Returns the lines of each type, by its name.
     *
     * @throws AssertionError when a signature has a type that programs may not name
     */
    static SortedMap<String, SortedSet<String>> scan(Collection<Class<?>> types) {
        ApiScanner scanner = new ApiScanner();
        scanner.pending.addAll(types);
        SortedMap<String, SortedSet<String>> api = new TreeMap<>();
        while (!scanner.pending.isEmpty()) {
            Class<?> type = scanner.pending.remove();
            api.computeIfAbsent(type.getName(), name -> scanner.describe(type));
        }
        return api;
    }

    /** Returns the types that programs may name in the package of {@code sample} and below, from its jar or directory. */
    static List<Class<?>> typesBeside(Class<?> sample) throws IOException, URISyntaxException, ClassNotFoundException {
        Path source = Path.of(
                sample.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(source)) {
            return typesBeside(sample, source);
        }
        try (FileSystem jar = FileSystems.newFileSystem(source)) {
            return typesBeside(sample, jar.getPath("/"));
        }
    }

    private static List<Class<?>> typesBeside(Class<?> sample, Path root) throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> files =
                Files.walk(root.resolve(sample.getPackageName().replace('.', '/')))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                String name = root.relativize(file).toString().replace('/', '.').replaceFirst("\\.class$", "");
                types.add(Class.forName(name, false, sample.getClassLoader()));
            }
        }
        return types.stream().filter(ApiScanner::isOffered).toList();
    }

    private static boolean isOffered(Class<?> type) {
        return isVisible(type.getModifiers())
                && !type.getName().contains(".internal.")
                && (type.getEnclosingClass() == null || isOffered(type.getEnclosingClass()));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static boolean isOwn(Class<?> type) {
        return type.getName().startsWith(OWN);
    }

    private SortedSet<String> describe(Class<?> type) {
        SortedSet<String> lines = new TreeSet<>();
        lines.add("is " + kind(type) + variables(type.getTypeParameters(), " "));
        visible(type.getDeclaredConstructors()).forEach(constructor -> lines.add(signature(constructor, "new")));
        addMembers(type, lines);
        Arrays.stream(type.getMethods())
                .filter(method -> type.isAnnotationPresent(FunctionalInterface.class)
                        && Modifier.isAbstract(method.getModifiers()))
                .forEach(
                        method -> lines.add("is a function " + signature(method, name(method.getGenericReturnType()))));
        Arrays.stream(type.getDeclaredClasses()).filter(ApiScanner::isOffered).forEach(pending::add);
        lines.removeAll(OF_EVERY_OBJECT);
        return lines;
    }

    private static String kind(Class<?> type) {
        if (type.isInterface()) {
            return "an interface";
        }
        return Modifier.isAbstract(type.getModifiers()) && !type.isEnum() ? "an abstract class" : "a class";
    }

    /** Adds fields, methods and supertypes, also inherited ones, so that a member may move to a supertype. */
    private void addMembers(Class<?> type, Set<String> lines) {
        visible(type.getDeclaredFields()).forEach(field -> lines.add(signature(field)));
        visible(type.getDeclaredMethods())
                .forEach(method ->
                        lines.add(signature(method, name(method.getGenericReturnType()) + " " + method.getName())));
        Stream.concat(Stream.ofNullable(type.getGenericSuperclass()), Arrays.stream(type.getGenericInterfaces()))
                .filter(parent -> !parent.equals(Object.class))
                .forEach(parent -> {
                    Class<?> raw =
                            (Class<?>) (parent instanceof ParameterizedType generic ? generic.getRawType() : parent);
                    if (!isOwn(raw) || isOffered(raw)) {
                        lines.add("extends " + name(parent));
                    }
                    if (isOwn(raw)) {
                        addMembers(raw, lines);
                    }
                });
    }

    private static <M extends Member> Stream<M> visible(M[] members) {
        return Arrays.stream(members).filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic());
    }

    private String signature(Field field) {
        return modifiers(field, Modifier.FINAL) + name(field.getGenericType()) + " " + field.getName();
    }

    private String signature(Executable executable, String head) {
        Type[] thrown = executable.getGenericExceptionTypes();
        return modifiers(executable, 0)
                + (variables(executable.getTypeParameters(), "") + " " + head).strip()
                + parameters(executable)
                + (thrown.length == 0 ? "" : " throws " + names(thrown, ", "));
    }

    private static String modifiers(Member member, int further) {
        String words = Modifier.toString(member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC | further));
        return words.isEmpty() ? "" : words + " ";
    }

    private String parameters(Executable executable) {
        String list = names(executable.getGenericParameterTypes(), ", ");
        return "(" + (executable.isVarArgs() ? list.replaceFirst("\\[]$", "...") : list) + ")";
    }

    private String variables(TypeVariable<?>[] variables, String before) {
        return variables.length == 0
                ? ""
                : Arrays.stream(variables)
                        .map(variable -> variable.getName() + " extends " + names(variable.getBounds(), " & "))
                        .collect(Collectors.joining(", ", before + "<", ">"));
    }

    private String names(Type[] types, String separator) {
        return Arrays.stream(types).map(this::name).collect(Collectors.joining(separator));
    }

    /** Returns the name of a type in a signature, whose parts thereby become API. */
    private String name(Type type) {
        follow(type);
        return PLAIN_PREFIX.matcher(type.getTypeName()).replaceAll("");
    }

    private void follow(Type type) {
        if (type instanceof ParameterizedType generic) {
            follow(generic.getRawType());
            Arrays.stream(generic.getActualTypeArguments()).forEach(this::follow);
        } else if (type instanceof WildcardType wildcard) {
            Arrays.stream(wildcard.getUpperBounds()).forEach(this::follow);
            Arrays.stream(wildcard.getLowerBounds()).forEach(this::follow);
        } else if (type instanceof GenericArrayType array) {
            follow(array.getGenericComponentType());
        } else if (type instanceof Class<?> array && array.isArray()) {
            follow(array.getComponentType());
        } else if (type instanceof Class<?> plain && isOwn(plain)) {
            if (!isOffered(plain)) {
                throw new AssertionError(plain.getName() + " is internal or not public, but in a signature of the API");
            }
            pending.add(plain);
        }
    }
}
