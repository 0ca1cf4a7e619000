package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunEvent.Role;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The events of a job that is undoing.
 *
 * @param forward those that the replay of its handler follows. None of them binds, and none stands inside a step.
 * @param ofUndos those of the tries of its undos
 */
record UndoPast(List<RunEvent> forward, List<RunEvent> ofUndos) {
    static UndoPast of(List<RunEvent> events) {
        List<RunEvent> before = events.stream()
                .takeWhile(event -> !StepNames.isOfUndo(event.operation()))
                .toList();
        Set<String> inner = before.stream()
                .filter(event -> !event.outer().isEmpty())
                .map(RunEvent::operation)
                .collect(Collectors.toSet());
        return new UndoPast(
                before.stream()
                        .filter(event -> event.kind() != Kind.RETRY && event.kind() != Kind.PROBE)
                        .filter(event -> !inner.contains(event.operation()))
                        .map(UndoPast::freed)
                        .toList(),
                events.subList(before.size(), events.size()));
    }

    private static RunEvent freed(RunEvent event) {
        return event.role() == Role.BINDS
                ? new RunEvent(
                        Kind.BEGIN,
                        event.operation(),
                        event.age(),
                        "",
                        event.isLoose(),
                        Role.FREE,
                        event.isPrompt(),
                        event.counts(),
                        "")
                : event;
    }

    /** Returns the stored names of the operations whose outcomes the handler has got. */
    Set<String> ended() {
        return forward.stream()
                .filter(event -> event.kind() == Kind.END || event.kind() == Kind.FAIL)
                .map(event -> RunEvent.nameIn(event.operation()))
                .collect(Collectors.toSet());
    }

    /** Returns the time after which no timer of the handler can bring a further step. */
    Duration patience() {
        long longest = forward.stream()
                .filter(event -> event.kind() == Kind.CANCEL || (event.kind() == Kind.BEGIN && !event.isPrompt()))
                .mapToLong(RunEvent::age)
                .max()
                .orElse(0);
        return Duration.ofMillis(longest + RunNet.MARGIN_MILLIS);
    }
}
