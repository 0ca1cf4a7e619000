package io.unibus.streams.history.shared;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The subjects in the account {@code HISTORY} between one node and its own server. Each prefix is followed by a room id. */
public record SharedSubjects(String written, String receipts) {
    /** The most bytes of headers and data that a peer can publish. */
    public static final int PEER_PAYLOAD = 1 << 20;

    /** The most bytes that a node can publish: a peer's message with the node's additions. */
    public static final int NODE_PAYLOAD = PEER_PAYLOAD + (4 << 10);

    /** Begins the subjects on which shards republish their records. */
    static final String STORED = "_STORED.";

    /** Begins the subjects on which a node asks for its turn in a room with one byte, and ends it with none. */
    static final String TURN = "_TURN.";

    /** Begins the subjects on which a node names, in eight bytes, the last record of a room whose receipt it has published. */
    static final String PUBLISHED = "_PUBLISHED.";

    public static SharedSubjects ofNode(String name) {
        String token = HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
        return new SharedSubjects("_IN." + token + ".", "_OUT." + token + ".");
    }

    static String records(int shard) {
        return "_SHARD." + shard + ".";
    }
}
