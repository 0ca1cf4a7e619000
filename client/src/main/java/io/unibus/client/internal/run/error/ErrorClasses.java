package io.unibus.client.internal.run.error;

import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Names the classes of errors, and finds them again in the loaders that the calling thread uses. */
final class ErrorClasses {
    /** The classes that steps have thrown in this process, and that no such loader knows. */
    private static final Map<String, WeakReference<Class<?>>> HIDDEN = new ConcurrentHashMap<>();

    private final List<ClassLoader> loaders;

    /** Asks the loaders of the calling code first, and the client's own last, since a parent may know an older class of a name. */
    ErrorClasses(Optional<ClassLoader> given) {
        ClassLoader own = ErrorClasses.class.getClassLoader();
        List<ClassLoader> ofCallers = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass)
                        .filter(type -> !isOfPlatform(type))
                        .map(Class::getClassLoader)
                        .filter(loader -> !Objects.equals(loader, own))
                        .toList());
        this.loaders = Stream.of(
                        ofCallers.stream(),
                        given.stream(),
                        Stream.ofNullable(Thread.currentThread().getContextClassLoader()),
                        Stream.ofNullable(own))
                .flatMap(each -> each)
                .distinct()
                .toList();
    }

    /** Returns the names of a class and of its superclasses, up to the first that a handler could name in a {@code catch}. */
    List<String> namesOf(Class<?> type) {
        List<String> names = new ArrayList<>();
        for (Class<?> next = type; next != null; next = next.getSuperclass()) {
            names.add(next.getName());
            if (load(next.getName()).isEmpty()) {
                HIDDEN.values().removeIf(unloaded -> unloaded.get() == null);
                HIDDEN.put(next.getName(), new WeakReference<>(next));
            } else if (!next.isAnonymousClass()) {
                break;
            }
        }
        return names;
    }

    /** Returns the first of such classes that this process has. It is not initialized. */
    Class<? extends Throwable> errorClass(List<String> names) throws UnrestorableException {
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            Class<?> found = load(name).or(() -> hidden(name)).orElse(Object.class);
            // A deployment may have given the number of an anonymous class to another.
            if (Throwable.class.isAssignableFrom(found)
                    && (i == names.size() - 1 || isChildOf(found, names.get(i + 1)))) {
                return found.asSubclass(Throwable.class);
            }
        }
        throw new UnrestorableException("this worker has no exception " + names.get(names.size() - 1)
                + ": keep that class, if need be as a subclass of the one that replaces it");
    }

    private static boolean isChildOf(Class<?> type, String parent) {
        Class<?> superclass = type.getSuperclass();
        return superclass != null && superclass.getName().equals(parent);
    }

    private static Optional<Class<?>> hidden(String name) {
        return Optional.ofNullable(HIDDEN.get(name)).map(WeakReference::get);
    }

    /** Returns the class of a name, which is not initialized. */
    Optional<Class<?>> load(String name) {
        return loaders.stream().flatMap(loader -> load(name, loader).stream()).findFirst();
    }

    static Optional<Class<?>> load(String name, ClassLoader loader) {
        try {
            return Optional.of(Class.forName(name, /* initialize= */ false, loader));
        } catch (ClassNotFoundException | LinkageError e) {
            return Optional.empty();
        }
    }

    /** Returns the fields below {@link Throwable} by their names. One that a subclass hides begins with {@code super.}. */
    static Map<String, Field> fieldsOf(Class<?> type) {
        Map<String, Field> fields = new LinkedHashMap<>();
        for (Class<?> next = type; next != null && next != Throwable.class; next = next.getSuperclass()) {
            for (Field field : next.getDeclaredFields()) {
                String name = field.getName();
                while (fields.containsKey(name)) {
                    name = "super." + name;
                }
                boolean isCache = isOfPlatform(next) && Modifier.isTransient(field.getModifiers());
                if (!Modifier.isStatic(field.getModifiers()) && !isCache && !PlatformError.covers(next)) {
                    fields.put(name, field);
                }
            }
        }
        return fields;
    }

    static boolean isOfPlatform(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }
}
