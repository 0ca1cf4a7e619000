/**
 * The protocol between nodes and peers: identifiers, wire records and their JSON form. No I/O.
 *
 * <p><b>The creator may choose the room id.</b> A sealed key is bound to its room, so the creator must know the id
 * before it seals the first key. {@code POST /rooms} therefore takes an optional {@code room_id}.
 *
 * <p>If the response is lost, the client reads the room instead of creating a second one. Nobody can take another's id
 * in advance: that of an encrypted room is a digest of 130 bits, and a generated one is a ULID with 80 random bits.
 *
 * <p><b>Streaming JSON with hand-written codecs.</b> Data binding costs 200 to 390 ms in a fresh JVM, and requests must
 * be read strictly. The code uses only {@code jackson-core}; each record has {@code fromJson} and {@code writeFields}
 * side by side, and the build bans {@code jackson-databind}.
 *
 * <p>Each record needs some lines, and error messages name the field.
 */
@NullMarked
package io.unibus.protocol;

import org.jspecify.annotations.NullMarked;
