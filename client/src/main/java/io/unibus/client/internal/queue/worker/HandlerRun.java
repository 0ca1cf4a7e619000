package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.run.JobLabel;
import io.unibus.client.internal.run.RunAdvice;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.MessageLimits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of a handler, which can be cancelled. Thread-safe. */
final class HandlerRun {
    /** The ends of a run that was not cancelled. */
    sealed interface Outcome {}

    record Replied(QueueContent result) implements Outcome {}

    /** A failure, with the code and the text that other members see. */
    record Threw(String code, String text, Throwable thrown) implements Outcome {
        /** Adds the step that has thrown. A text that the handler has chosen stays as it is, since a caller may compare it. */
        Threw inStep(String step) {
            return isChosen(thrown)
                    ? this
                    : new Threw(code, withLine("The step '" + step + "' has thrown this error."), thrown);
        }

        /** Adds a sentence. A final error becomes a permanent one. */
        Threw withAdvice(RunAdvice advice) {
            String advised = withLine(advice.text());
            return new Threw(code, advised, advice.isFinal() ? JobFailureException.permanent(code, advised) : thrown);
        }

        private String withLine(String line) {
            int length = Math.min(text.length(), MessageLimits.MAX_TEXT_LENGTH - line.length() - 1);
            return text.substring(0, length) + "\n" + line;
        }
    }

    /** The classes that are on the stack of a handler, or of a step on another thread. */
    private static final List<String> HANDLER_FRAMES =
            List.of(HandlerRun.class.getName(), "io.unibus.client.internal.run.");

    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();

    @GuardedBy("this")
    private QueueContent result = new QueueContent(MessageType.TEXT, new byte[0]);

    @GuardedBy("this")
    private boolean isResultStored;

    @GuardedBy("this")
    private @Nullable Thread thread;

    @GuardedBy("this")
    private Optional<CallException> cancellation = Optional.empty();

    /** Runs the handler on the calling thread, and returns its outcome; empty when it was cancelled. */
    Optional<Outcome> run(
            JobHandler handler, IncomingJob job, boolean withDetails, BiConsumer<String, Throwable> onFailed) {
        synchronized (this) {
            if (cancellation.isPresent()) {
                return Optional.empty();
            }
            thread = Thread.currentThread();
        }
        Throwable thrown = thrownBy(handler, job).orElse(null);
        synchronized (this) {
            thread = null;
            Thread.interrupted();
            if (cancellation.isPresent()) {
                return Optional.empty();
            }
            if (thrown == null) {
                return Optional.of(new Replied(result));
            }
        }
        if (!isChosen(thrown)) {
            report(JobLabel.of(job).toString(), thrown, onFailed);
        }
        return Optional.of(failureOf(thrown, withDetails));
    }

    private static void report(String job, Throwable thrown, BiConsumer<String, Throwable> onFailed) {
        try {
            onFailed.accept(job, thrown);
        } catch (RuntimeException | Error e) { // a log prints it, which runs the exception's own code
            ClientLog.warn(
                    "job {0} has failed with a {1} that cannot be printed",
                    job, thrown.getClass().getName());
        }
    }

    private static boolean isChosen(Throwable thrown) {
        return thrown instanceof JobFailureException || HandlerErrors.isChosen(thrown);
    }

    /** Returns the outcome of a handler that has thrown this. */
    static Threw failureOf(Throwable thrown, boolean withDetails) {
        if (thrown instanceof JobFailureException chosen) {
            return new Threw(chosen.code(), shortened(chosen.getMessage()), thrown);
        }
        CallException error = HandlerErrors.errorFor(thrown);
        if (HandlerErrors.isChosen(thrown)) {
            return new Threw(error.code(), shortened(error.getMessage()), thrown);
        }
        String text =
                withDetails ? HandlerErrors.detailsOf(thrown) : error.getMessage() + HandlerErrors.stackOf(thrown);
        return new Threw(error.code(), shortened(text), thrown);
    }

    private static String shortened(@Nullable String message) {
        String text = String.valueOf(message);
        return text.substring(0, Math.min(text.length(), MessageLimits.MAX_TEXT_LENGTH));
    }

    private static Optional<Throwable> thrownBy(JobHandler handler, IncomingJob job) {
        try {
            handler.handle(job);
            return Optional.empty();
        } catch (ExecutionException | CompletionException e) { // as from a step on another thread
            Throwable cause = e.getCause();
            return Optional.of(
                    cause instanceof JobFailureException
                                    || cause instanceof ClientException
                                    || cause instanceof MalformedException
                            ? cause
                            : e);
        } catch (Throwable e) {
            return Optional.of(e);
        }
    }

    synchronized void reply(QueueContent content) {
        result = content;
    }

    /** Sets a result that a step holds too, so that its file must stay whatever becomes of this run. */
    synchronized void replyStored(QueueContent content) {
        result = content;
        isResultStored = true;
    }

    /** Returns the result, unless a step holds it. */
    synchronized Optional<QueueContent> unstoredResult() {
        return isResultStored ? Optional.empty() : Optional.of(result);
    }

    synchronized QueueContent result() {
        return result;
    }

    /** Interrupts the handler once, or keeps it from starting. */
    synchronized void cancel(CallException reason) {
        if (thread != null) {
            thread.interrupt();
            thread = null;
        }
        discard(reason);
    }

    /** Makes the outcome void without an interrupt, for a handler that ends its own attempt. */
    synchronized void discard(CallException reason) {
        cancellation = cancellation.or(() -> Optional.of(reason));
    }

    synchronized Optional<CallException> cancellation() {
        return cancellation;
    }

    /** Returns the event that its outcome is stored, or never will be. */
    CompletableFuture<Boolean> settled() {
        return settled;
    }

    synchronized boolean isOnThisThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Returns whether a handler or a step of this process has called {@link System#exit}. */
    static boolean isAnyExiting() {
        return Thread.getAllStackTraces().values().stream()
                .anyMatch(stack -> Stream.of(stack)
                        .dropWhile(frame -> !(frame.getClassName().equals(Runtime.class.getName())
                                && frame.getMethodName().equals("exit")))
                        .anyMatch(frame -> HANDLER_FRAMES.stream().anyMatch(frame.getClassName()::startsWith)));
    }

    /** Names a job whose outcome the client no longer tries to store. */
    static void warnOfUnstored(JobLabel job) {
        ClientLog.warnEvenAtExit("no node has confirmed the outcome of job " + job + ", so it may run again");
    }
}
