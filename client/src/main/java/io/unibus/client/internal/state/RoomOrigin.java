package io.unibus.client.internal.state;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.LinkContent;
import java.time.Instant;

/** Tells who has begun the chain of a room, with which subject, and when. */
public record RoomOrigin(RoomId room, Subject subject, Endpoint author, Instant time) {

    /** Returns the origin that the first link of a chain states. */
    public static RoomOrigin of(LinkContent first) {
        return new RoomOrigin(first.room(), first.subject(), first.author(), first.time());
    }

    /** @throws IllegalArgumentException when {@link #toLine} has not written the line */
    static RoomOrigin parse(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != 4) {
            throw new IllegalArgumentException("a line has " + fields.length + " fields instead of 4");
        }
        return new RoomOrigin(
                new RoomId(fields[0]),
                new Subject(fields[1]),
                Endpoint.parse(fields[2]),
                Instant.ofEpochMilli(Long.parseLong(fields[3])));
    }

    String toLine() {
        return room + " " + subject + " " + author.nkey() + " " + time.toEpochMilli();
    }
}
