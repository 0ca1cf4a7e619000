package io.unibus.mcp.rooms;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The latest messages of a room without history. Reading removes none, so a result that was lost can be asked for again. A cursor
 * names this buffer, and counts the messages that it has had. Thread-safe.
 */
final class BufferedMessages implements MessageSource {
    static final int MAX_MESSAGES = 1000;
    static final int MAX_CHARACTERS = 1 << 20;

    private static final Pattern CURSOR = Pattern.compile("([0-9a-f]{8})-n(\\d{1,18})");

    private final String name =
            HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    private final ArrayDeque<ShownMessage> messages = new ArrayDeque<>();
    private long dropped;
    private int characters;

    synchronized void add(ShownMessage message) {
        messages.add(message);
        characters += message.size();
        while (messages.size() > MAX_MESSAGES || characters > MAX_CHARACTERS) {
            characters -= messages.remove().size();
            dropped++;
        }
    }

    @Override
    public String firstCursor(Duration past) {
        return cursor(0);
    }

    @Override
    public synchronized void fill(MessagePage page) {
        long read = countOf(page);
        page.skip(Math.max(0, dropped - read), cursor(Math.max(read, dropped)));
        long number = dropped;
        for (ShownMessage message : messages) {
            if (++number > read && !page.add(message, cursor(number))) {
                return;
            }
        }
    }

    private long countOf(MessagePage page) {
        Matcher cursor = CURSOR.matcher(page.cursor());
        if (!cursor.matches()) {
            throw MessageSource.invalidCursor();
        }
        if (!cursor.group(1).equals(name)) {
            page.note("The cursor is of another room, or from before this server began to listen here. This room has no"
                    + " history: what was sent while the server did not listen is lost.");
            return 0;
        }
        long read = Long.parseLong(cursor.group(2));
        if (read > dropped + messages.size()) {
            throw MessageSource.invalidCursor();
        }
        return read;
    }

    private String cursor(long read) {
        return name + "-n" + read;
    }
}
