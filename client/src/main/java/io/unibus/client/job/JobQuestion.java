package io.unibus.client.job;

import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.MalformedException;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A question that a job puts to a person. Immutable: each option returns a new question. A wrong argument throws a permanent {@link
 * JobFailureException} with {@code invalid-question}, since each attempt would repeat it.
 */
public final class JobQuestion {
    private static final int MAX_TEXT_BYTES = 16 << 10;
    private static final int MAX_NAME_BYTES = 200;
    private static final int MAX_CHOICES = 20;
    private static final int MAX_ALLOWED = 100;

    private final String name;
    private final String text;
    private final List<String> choices;
    private final List<String> allowed;
    private final Optional<Duration> timeout;

    private JobQuestion(
            String name, String text, List<String> choices, List<String> allowed, Optional<Duration> timeout) {
        this.name = name;
        this.text = text;
        this.choices = List.copyOf(choices);
        this.allowed = List.copyOf(allowed);
        this.timeout = timeout;
    }

    /**
     * Returns a question without a time-out, which the room's owners answer with free text.
     *
     * @param name at most 200 bytes; each further use in one run of the handler is a new question
     * @param text at most 16 KiB
     */
    public static JobQuestion of(String name, String text) {
        requireText("its name", name, MAX_NAME_BYTES);
        requireText("its text", text, MAX_TEXT_BYTES);
        return new JobQuestion(name, text, List.of(), List.of(), Optional.empty());
    }

    /** Takes only these answers: at most 20 single lines of at most 200 bytes. An empty list means free text. */
    public JobQuestion choices(List<String> answers) {
        require(answers.size() <= MAX_CHOICES, "it has more than 20 choices: ask for free text");
        Set<String> distinct = new HashSet<>();
        for (String choice : answers) {
            requireText("a choice", choice, MAX_NAME_BYTES);
            require(choice.strip().lines().count() == 1, "a choice has several lines: move them into the text");
            require(distinct.add(folded(choice)), "it has the choice '" + choice + "' twice: leave one out");
        }
        return new JobQuestion(name, text, answers, allowed, timeout);
    }

    public List<String> choices() {
        return choices;
    }

    /** Accepts only these members, each given by its signed name or its endpoint. Names are looked up when the question is stored. */
    public JobQuestion allow(Collection<String> members) {
        require(!members.isEmpty() && members.size() <= MAX_ALLOWED, "allow must name 1 to 100 members");
        members.forEach(member -> requireText("a member in allow", member, MAX_NAME_BYTES));
        return new JobQuestion(name, text, choices, List.copyOf(members), timeout);
    }

    /** Gives up after this time, which counts from the question's turn. */
    public JobQuestion timeout(Duration limit) {
        try {
            return new JobQuestion(name, text, choices, allowed, Optional.of(QueueLimits.requireDelay(limit)));
        } catch (MalformedException e) {
            throw invalid("its time-out must be from 0 to 3650 days");
        }
    }

    public Optional<Duration> timeout() {
        return timeout;
    }

    public String name() {
        return name;
    }

    public String text() {
        return text;
    }

    /** Returns the members as they were given; none if the owners are accepted. */
    public List<String> allowed() {
        return allowed;
    }

    /** Returns the choice that a text means, whatever its letter case and outer spaces, or the free text; empty if it is no answer. */
    public Optional<String> match(String answer) {
        String wanted = folded(answer);
        return choices.isEmpty()
                ? Optional.of(answer.strip()).filter(free -> !free.isEmpty())
                : choices.stream()
                        .filter(choice -> folded(choice).equals(wanted))
                        .findFirst();
    }

    /** Returns whether an answer to another question counts for this one. The time-out and the order within lists do not matter. */
    public boolean isSameAs(JobQuestion other) {
        return name.equals(other.name)
                && text.equals(other.text)
                && Set.copyOf(choices).equals(Set.copyOf(other.choices))
                && Set.copyOf(allowed).equals(Set.copyOf(other.allowed));
    }

    private static String folded(String text) {
        return Normalizer.normalize(text.strip().toLowerCase(Locale.ROOT), Normalizer.Form.NFC);
    }

    private static void requireText(String what, String text, int most) {
        require(!text.isBlank(), what + " is empty");
        require(
                StandardCharsets.UTF_8.newEncoder().canEncode(text),
                what + " has half of a character: cut it between characters");
        require(
                text.getBytes(StandardCharsets.UTF_8).length <= most,
                what + " has more than " + most + " bytes: shorten it");
    }

    private static void require(boolean holds, String fault) {
        if (!holds) {
            throw invalid(fault);
        }
    }

    private static JobFailureException invalid(String fault) {
        return JobFailureException.permanent("invalid-question", "the question cannot be asked, since " + fault);
    }
}
