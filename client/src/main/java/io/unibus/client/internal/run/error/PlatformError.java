package io.unibus.client.internal.run.error;

import io.unibus.client.ProblemException;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An exception of the JDK or of unibus that only its constructor can restore, with the getters that give the arguments. These are named by
 * texts, so that the client needs none of their modules.
 */
record PlatformError(Class<?> type, List<String> getters, List<Class<?>> parameters) {
    private static final Map<String, List<String>> GETTERS = Map.of(
            "java.sql.SQLException",
            List.of("getMessage", "getSQLState", "getErrorCode"),
            "java.nio.file.FileSystemException",
            List.of("getFile", "getOtherFile", "getReason"),
            "java.nio.file.InvalidPathException",
            List.of("getInput", "getReason", "getIndex"),
            "java.net.URISyntaxException",
            List.of("getInput", "getReason", "getIndex"),
            "java.net.HttpRetryException",
            List.of("getReason", "responseCode", "getLocation"),
            "java.text.ParseException",
            List.of("getMessage", "getErrorOffset"),
            "java.time.format.DateTimeParseException",
            List.of("getMessage", "getParsedString", "getErrorIndex"),
            "java.lang.reflect.InvocationTargetException",
            List.of("getCause", "getMessage"),
            ProblemException.class.getName(),
            List.of("status", "code", "detail"),
            "java.lang.Throwable",
            List.of("getMessage"));

    static boolean covers(Class<?> type) {
        return GETTERS.containsKey(type.getName());
    }

    /** Returns the nearest such class among a class of errors and its superclasses. */
    static PlatformError of(Class<?> error) throws NoSuchMethodException {
        Class<?> type = Stream.<Class<?>>iterate(error, Class::getSuperclass)
                .filter(PlatformError::covers)
                .findFirst()
                .orElseThrow();
        List<String> getters = GETTERS.getOrDefault(type.getName(), List.of());
        List<Class<?>> parameters = new ArrayList<>();
        for (String getter : getters) {
            parameters.add(type.getMethod(getter).getReturnType());
        }
        return new PlatformError(type, getters, parameters);
    }

    /** Creates an error of a subclass. It runs only the constructor of this class, through the factory that the JDK has for that. */
    Throwable create(Class<? extends Throwable> subclass, @Nullable Object[] arguments)
            throws ReflectiveOperationException {
        Constructor<?> own = Arrays.stream(type.getConstructors())
                .filter(this::fits)
                .findFirst()
                .orElseThrow();
        Constructor<?> constructor = subclass == type ? own : FieldAccess.borrow(subclass, own);
        return subclass.cast(constructor.newInstance(arguments));
    }

    private boolean fits(Constructor<?> constructor) {
        Class<?>[] taken = constructor.getParameterTypes();
        boolean fits = taken.length == parameters.size();
        for (int i = 0; fits && i < taken.length; i++) {
            fits = taken[i].isAssignableFrom(parameters.get(i));
        }
        return fits;
    }
}
