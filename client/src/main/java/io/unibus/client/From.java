package io.unibus.client;

import io.unibus.client.internal.receive.ReadStart;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The position in a room's history at which reading begins. A room without history supports only {@link #now}.
 * Immutable.
 */
public final class From {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final MessagePosition START = MessagePosition.endOf(0);
    private static final From NOW = of(ReadStart.Kind.NOW, START, Duration.ZERO);

    private final ReadStart start;

    private From(ReadStart start) {
        this.start = start;
    }

    private static From of(ReadStart.Kind kind, MessagePosition after, Duration ago) {
        return new From(new ReadStart(kind, after, ago, Optional.empty(), Optional.empty()));
    }

    /** Begins with the next new message. */
    public static From now() {
        return NOW;
    }

    /** Begins with the oldest stored message that this member may read. */
    public static From beginning() {
        return after(0);
    }

    /**
     * Begins after all messages at a position, taken from {@link RoomMessage#position} or a {@link Receipt}. To continue
     * after one message, also give its {@link RoomMessage#index}.
     */
    public static From after(long position) {
        return after(MessagePosition.endOf(Math.max(0, position)));
    }

    /** Begins after the message with this {@link RoomMessage#position} and {@link RoomMessage#index}. */
    public static From after(long position, int index) {
        return after(new MessagePosition(Math.max(0, position), Math.max(0, index)));
    }

    private static From after(MessagePosition position) {
        return of(ReadStart.Kind.AFTER, position, Duration.ZERO);
    }

    /** Begins with the messages that were stored within this time before now, by the nodes' clocks. */
    public static From ago(Duration time) {
        return of(ReadStart.Kind.AGO, START, time.isNegative() ? Duration.ZERO : time);
    }

    /**
     * Continues after the last message that was handled under a name, also by an earlier process; the first time,
     * begins at the {@link #beginning}, or as {@link #orElse} says. A message whose handler was interrupted by the end of the process is delivered again,
     * with the same {@link RoomMessage#id}. A handler that throws, or a loss of messages, ends the client with a {@link SavedReaderException}.
     *
     * @param name 1 to 64 characters of {@code A-Z a-z 0-9 _ -}; only one reader at a time may use it
     * @throws MalformedException when it has another form
     */
    public static From saved(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new MalformedException(
                    "name", "the name of a saved position has 1 to 64 characters of A-Z a-z 0-9 _ -");
        }
        return new From(new ReadStart(ReadStart.Kind.AFTER, START, Duration.ZERO, Optional.of(name), Optional.empty()));
    }

    /**
     * Returns the same saved position, but its first reader begins elsewhere than at the beginning. With {@link #now}, a bot
     * leaves out what was sent before its first start.
     *
     * @throws IllegalStateException when this is no {@link #saved} position
     * @throws IllegalArgumentException when {@code first} is one, or has {@link #notOlderThan}, which belongs on the result
     */
    public From orElse(From first) {
        if (start.savedAs().isEmpty()) {
            throw new IllegalStateException("only a saved position can be missing: call orElse on From.saved(name)");
        }
        ReadStart other = first.start;
        if (other.savedAs().isPresent() || other.maxAge().isPresent()) {
            throw new IllegalArgumentException(
                    "a first start begins now, at the beginning, after a position or some time ago, and not at "
                            + first);
        }
        return new From(new ReadStart(other.kind(), other.after(), other.ago(), start.savedAs(), start.maxAge()));
    }

    /** Returns the same position, but skips messages that were sent longer ago than this when they are read. */
    public From notOlderThan(Duration age) {
        return new From(new ReadStart(start.kind(), start.after(), start.ago(), start.savedAs(), Optional.of(age)));
    }

    ReadStart start() {
        return start;
    }

    @Override
    public String toString() {
        String first = switch (start.kind()) {
            case NOW -> "now";
            case AFTER -> "after " + start.after().position();
            case AGO -> start.ago() + " ago";
        };
        String place = start.savedAs()
                .map(name -> "saved " + name + (start.isBeginning() ? "" : ", or else " + first))
                .orElse(first);
        return "From[" + place
                + start.maxAge().map(age -> ", not older than " + age).orElse("") + "]";
    }
}
