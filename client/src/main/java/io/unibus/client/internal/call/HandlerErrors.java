package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Turns what the handler of a call or a job has thrown into the error that other members see. */
public final class HandlerErrors {
    private static final int MESSAGE_LENGTH = 500;
    private static final int FRAMES = 6;
    private static final int MAX_CAUSES = 32;
    private static final int PLACE_LENGTH = 120;
    private static final int INNERMOST = 2;

    /** The handler and the work of its step, however deep a library is below them. */
    private static final int OUTERMOST = 3;

    private static final List<String> SKIPPED = List.of(
            "java.",
            "jdk.",
            "sun.",
            "com.sun.",
            "io.unibus.client.internal.",
            "io.unibus.client.job.",
            "io.unibus.protocol.");

    private HandlerErrors() {}

    /** Returns whether the handler has chosen this error. That of a call which the handler made may deny that anything ran. */
    public static boolean isChosen(Throwable thrown) {
        return thrown instanceof CallException error && error.ran() == CallException.Ran.YES;
    }

    /** Returns the error for others. The message of a foreign exception may hold secrets of the worker. */
    public static CallException errorFor(Throwable thrown) {
        if (isChosen(thrown)) {
            return (CallException) thrown;
        }
        return new CallException(CallException.FAILED, "the handler has failed with " + causeOf(thrown));
    }

    private static String causeOf(Throwable thrown) {
        if (thrown instanceof CallException nested) {
            return "a call that ended as " + nested.code();
        }
        if (thrown instanceof ProblemException problem) {
            return "a request that a node refused as " + problem.code();
        }
        return thrown.getClass().getPackageName().startsWith("io.unibus.")
                ? "an error of unibus: "
                        + messageOf(thrown).orElse(thrown.getClass().getName())
                : thrown.getClass().getName();
    }

    /** Returns the lines that say where an exception has happened. They have the class of its innermost cause, and no messages. */
    public static String stackOf(Throwable thrown) {
        List<Throwable> causes = causesOf(thrown);
        Throwable root = causes.get(causes.size() - 1);
        List<StackTraceElement> places = placesOf(root);
        boolean showsRoot = causes.size() > 1 && !places.isEmpty();
        String cause = causes.size() > 1 ? "\nCaused by: " + root.getClass().getName() : "";
        return showsRoot ? cause + linesOf(places) : linesOf(placesOf(thrown)) + cause;
    }

    private static String linesOf(List<StackTraceElement> places) {
        return places.stream()
                .map(frame -> frame.getClassName()
                                .substring(frame.getClassName().lastIndexOf('.') + 1) + "." + frame.getMethodName()
                        + " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")")
                .map(place -> "\n  at " + place.substring(Math.max(0, place.length() - PLACE_LENGTH)))
                .collect(Collectors.joining());
    }

    /** Returns a few frames outside the JDK and unibus, the innermost first. */
    public static List<StackTraceElement> placesOf(Throwable thrown) {
        List<StackTraceElement> frames = new ArrayList<>(framesOf(thrown));
        frames.removeIf(frame -> SKIPPED.stream().anyMatch(frame.getClassName()::startsWith));
        if (frames.size() > INNERMOST + OUTERMOST) {
            frames.subList(INNERMOST, frames.size() - OUTERMOST).clear();
        }
        return frames;
    }

    private static List<StackTraceElement> framesOf(Throwable thrown) {
        return guarded(() -> List.of(thrown.getStackTrace())).orElse(List.of());
    }

    /** Returns an exception and its first causes. */
    public static List<Throwable> causesOf(Throwable thrown) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Throwable> causes = new ArrayList<>();
        Optional<Throwable> next = Optional.of(thrown);
        while (next.isPresent() && causes.size() < MAX_CAUSES && seen.add(next.get())) {
            causes.add(next.get());
            next = guarded(next.get()::getCause);
        }
        return causes;
    }

    /** Returns the messages of an exception and of its cause, and the innermost frames. */
    public static String detailsOf(Throwable thrown) {
        StringBuilder text = new StringBuilder(shortened(thrown));
        Optional<Throwable> cause = guarded(thrown::getCause);
        cause.ifPresent(found -> text.append("\nCaused by: ").append(shortened(found)));
        framesOf(cause.orElse(thrown)).stream()
                .limit(FRAMES)
                .forEach(frame -> text.append("\n  at ").append(frame));
        return text.toString();
    }

    /** Returns the class and the message of an exception, or only its class if it cannot make its message. */
    public static String textOf(Throwable thrown) {
        return guarded(thrown::toString).orElse(thrown.getClass().getName());
    }

    /** Returns the message of an exception; empty if it has none, or cannot make it. */
    public static Optional<String> messageOf(Throwable thrown) {
        return guarded(thrown::getMessage);
    }

    private static String shortened(Throwable thrown) {
        String text = textOf(thrown);
        return text.substring(0, Math.min(text.length(), MESSAGE_LENGTH));
    }

    /** Calls a method that a program's exception may override. */
    private static <T> Optional<T> guarded(Supplier<T> method) {
        try {
            return Optional.ofNullable(method.get());
        } catch (Throwable e) { // as when it prints objects that refer to each other, or lacks a class
            return Optional.empty();
        }
    }
}
