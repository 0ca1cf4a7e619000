package io.unibus.client.internal.queue.conversation;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.relay.TurnStore;
import io.unibus.client.job.ConversationTurn.CallState;
import io.unibus.client.job.ConversationTurn.SaidText;
import io.unibus.client.job.ConversationTurn.ToolCall;
import io.unibus.protocol.MalformedException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The content of a turn. It only advances, so that a replay or a stale worker can take nothing back. */
record TurnRecord(
        Opening opening,
        List<SaidText> said,
        List<ToolCall> calls,
        int recall,
        boolean isFinished,
        Optional<String> messages) {
    /** Stands between the texts of two calls of the model. */
    static final String SEPARATOR = "\n\n";

    private static final int ARGUMENT_CHARACTERS = 500;
    private static final int SHORT_CALL = 120;

    /** The states of calls by their stored numbers. */
    private static final List<CallState> STATES =
            List.of(CallState.BEGUN, CallState.ASKING, CallState.APPROVED, CallState.FAILED, CallState.DONE);

    /** The fields that never change. */
    record Opening(String format, long begun, boolean dropsOldest, String input) {}

    static TurnRecord of(Opening opening) {
        return new TurnRecord(opening, List.of(), List.of(), TurnStore.MAX_BYTES, false, Optional.empty());
    }

    static TurnRecord parse(byte[] bytes) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        return new TurnRecord(
                new Opening(in.text(), in.time(), in.flag(), in.text()),
                List.copyOf(in.list(() -> new SaidText(in.count(), in.text()))),
                List.copyOf(in.list(() -> new ToolCall(
                        in.text(), in.text(), in.text(), STATES.get(in.count(STATES.size() - 1)), in.count()))),
                in.count(),
                in.flag(),
                in.optional(() -> requireArray(in.text())));
    }

    byte[] toBytes() {
        BinaryOutput out = new BinaryOutput();
        return out.text(opening.format())
                .number(opening.begun())
                .flag(opening.dropsOldest())
                .text(opening.input())
                .list(said, text -> out.number(text.number()).text(text.text()))
                .list(
                        calls,
                        call -> out.text(call.key())
                                .text(call.tool())
                                .text(call.arguments())
                                .number(STATES.indexOf(call.state()))
                                .number(call.after()))
                .number(recall)
                .flag(isFinished)
                .optional(messages, out::text)
                .toBytes();
    }

    TurnRecord withText(SaidText text) {
        if (text.text().isEmpty() || said.stream().anyMatch(kept -> kept.number() == text.number())) {
            return this;
        }
        List<SaidText> more = Stream.concat(said.stream(), Stream.of(text))
                .sorted(Comparator.comparingInt(SaidText::number))
                .toList();
        return new TurnRecord(opening, more, calls, recall, isFinished, messages);
    }

    TurnRecord withCall(String key, String tool, String arguments, CallState state) {
        Map<String, ToolCall> byKey = new LinkedHashMap<>();
        calls.forEach(call -> byKey.put(call.key(), call));
        byKey.merge(
                key,
                new ToolCall(
                        key, cut(tool, ARGUMENT_CHARACTERS), cut(arguments, ARGUMENT_CHARACTERS), state, lastNumber()),
                (kept, noted) -> state.compareTo(kept.state()) > 0
                        ? new ToolCall(key, kept.tool(), kept.arguments(), state, kept.after())
                        : kept);
        return new TurnRecord(opening, said, List.copyOf(byKey.values()), recall, isFinished, messages);
    }

    TurnRecord withRecall(int bytes) {
        return new TurnRecord(opening, said, calls, Math.min(recall, bytes), isFinished, messages);
    }

    TurnRecord finished(Optional<String> all) {
        return isFinished
                ? this
                : new TurnRecord(opening, said, calls, recall, true, all.map(TurnRecord::requireArray));
    }

    TurnRecord withoutMessages() {
        return new TurnRecord(opening, said, calls, recall, isFinished, Optional.empty());
    }

    /** Returns the beginnings of its input and of its last text, and its last calls that fit into about so many bytes. */
    TurnRecord shortened(int characters, int callBytes) {
        int each = Math.max(SHORT_CALL, callBytes / Math.max(1, calls.size()));
        List<ToolCall> last = calls.stream()
                .skip(Math.max(0, calls.size() - callBytes / each))
                .map(call -> new ToolCall(
                        call.key(), call.tool(), cut(call.arguments(), each / 2), call.state(), call.after()))
                .toList();
        return new TurnRecord(
                new Opening(opening.format(), opening.begun(), opening.dropsOldest(), cut(opening.input(), characters)),
                said.stream()
                        .filter(text -> text.number() == lastNumber())
                        .map(text -> new SaidText(text.number(), cut(text.text(), characters)))
                        .toList(),
                last,
                recall,
                isFinished,
                Optional.empty());
    }

    TurnRecord withOnlyCalls(boolean hasArguments) {
        return new TurnRecord(
                new Opening(opening.format(), opening.begun(), opening.dropsOldest(), "(This message is left out.)"),
                List.of(),
                calls.stream()
                        .map(call -> hasArguments
                                ? call
                                : new ToolCall(call.key(), call.tool(), "…", call.state(), call.after()))
                        .toList(),
                recall,
                isFinished,
                Optional.empty());
    }

    /** Returns whether it has ended, or still stands, before the first answer of its model. */
    boolean isBlank() {
        return !isFinished && said.isEmpty() && calls.isEmpty();
    }

    int lastNumber() {
        return said.isEmpty() ? 0 : said.get(said.size() - 1).number();
    }

    String text() {
        return said.stream().map(SaidText::text).collect(Collectors.joining(SEPARATOR));
    }

    private static String requireArray(String messages) {
        String array = messages.strip();
        if (!array.startsWith("[") || !array.endsWith("]")) {
            throw new MalformedException("messages", "the messages of a turn must be a JSON array");
        }
        return array;
    }

    private static String cut(String text, int characters) {
        return text.codePointCount(0, text.length()) <= characters
                ? text
                : text.substring(0, text.offsetByCodePoints(0, characters - 1)) + "…";
    }
}
