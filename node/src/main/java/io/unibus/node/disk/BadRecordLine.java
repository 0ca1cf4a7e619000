package io.unibus.node.disk;

import io.unibus.embeddednats.LogLine;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line in which nats-server says that it has met a bad record. It often destroys the traces, so that no later scan would see them.
 *
 * @param owner the name of the stream or the Raft group
 * @param isStuck whether it can no longer write or trim there
 */
public record BadRecordLine(String owner, boolean isStuck) {
    private static final String BAD =
            "(?:malformed or corrupt message|corrupt state file|message block data missing).*";
    private static final String FILESTORE = "Filestore \\[([-\\w]+)] ";
    private static final String STREAM = "'\\w+ > ([-\\w]+)'";
    private static final List<Pattern> STUCK = List.of(
            Pattern.compile("JetStream stream " + STREAM + " critical write error: " + BAD),
            Pattern.compile(FILESTORE + "Ignoring non-write error: " + BAD));
    private static final List<Pattern> OTHERS = List.of(
            Pattern.compile(FILESTORE + "indexCacheBuf corrupt record state .*"),
            Pattern.compile("Error loading message for catchup " + STREAM + ": " + BAD));

    public static Optional<BadRecordLine> of(LogLine line) {
        return ownerIn(line, STUCK)
                .map(owner -> new BadRecordLine(owner, true))
                .or(() -> ownerIn(line, OTHERS).map(owner -> new BadRecordLine(owner, false)));
    }

    private static Optional<String> ownerIn(LogLine line, List<Pattern> patterns) {
        return patterns.stream()
                .map(pattern -> pattern.matcher(line.message()))
                .filter(Matcher::matches)
                .map(matcher -> matcher.group(1))
                .findFirst();
    }
}
