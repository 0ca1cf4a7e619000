package io.unibus.client.internal.codec;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameSession;
import io.unibus.protocol.frame.ReplayMarks;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * Detects missing frames by gaps in the numbers of those that are received, or read from a history in order. Not
 * thread-safe; called with one frame at a time.
 */
public final class SessionGaps {
    private static final int MAX_SESSIONS = 1_024;

    private final ObjLongConsumer<Endpoint> onMissing;

    /** The greatest number of each session, least recently used session first. */
    private final Map<FrameSession, Long> greatest = new LinkedHashMap<>(16, 0.75f, true);

    /** @param onMissing receives a sender, and the minimum number of its frames that are missing */
    public SessionGaps(ObjLongConsumer<Endpoint> onMissing) {
        this.onMissing = onMissing;
    }

    /** Returns an instance for reading the past, before whose first frame others were received. */
    SessionGaps forPast(Optional<ReplayMarks> before) {
        SessionGaps past = new SessionGaps(onMissing);
        before.ifPresent(marks -> marks.sessions().forEach(mark -> past.greatest.put(mark.session(), mark.greatest())));
        return past;
    }

    /** Continues where reading the past has ended: the next frame to note follows the last one of that. */
    void continueFrom(SessionGaps past) {
        past.greatest.forEach((session, number) -> greatest.merge(session, number, Math::max));
    }

    /** Makes the next frame of each session count as its first. */
    void forget() {
        greatest.clear();
    }

    /**
     * Records an accepted frame. The first one of a session shows no gap, since this client may have subscribed later.
     */
    void note(FrameHeader header) {
        Long before = greatest.get(header.session());
        if (before != null && header.number() > before + 1) {
            onMissing.accept(header.sender(), header.number() - before - 1);
        }
        if (before == null || header.number() > before) {
            greatest.put(header.session(), header.number());
        }
        while (greatest.size() > MAX_SESSIONS) {
            greatest.remove(greatest.keySet().iterator().next());
        }
    }
}
