package io.unibus.node.health;

import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Makes up the reports of three servers, of which n1 leads all groups and calls all followers current. */
final class Reports {
    static final RoomId ROOM = new RoomId("room");
    static final String HISTORY = BusSubjects.historyStream(ROOM);
    static final List<String> BUCKETS =
            Arrays.stream(Bucket.values()).map(Bucket::stream).toList();

    /** The routes while only the link between n1 and n3 is cut. */
    static final RouteMap ONE_GAP =
            new RouteMap(Map.of("n1", Set.of("n2"), "n2", Set.of("n1", "n3"), "n3", Set.of("n2")));

    private Reports() {}

    /** Returns the reports of n1, n2 and so on, which have the streams up to the given sequences. The others are silent. */
    static List<ServerReport> of(List<String> streams, long... sequences) {
        List<ReplicaReport> followers = List.of(follower("n2"), follower("n3"));
        List<ServerReport> reports = new ArrayList<>();
        for (long sequence : sequences) {
            Map<String, StreamReport> held = new HashMap<>();
            StreamReport.Digest digest = new StreamReport.Digest(sequence, 10 * sequence, 1, sequence, 1, 0);
            streams.forEach(stream -> held.put(stream, new StreamReport("n1", 3, followers, digest)));
            reports.add(new ServerReport("n" + (reports.size() + 1), "ID", "2.15.1", "n1", 3, followers, held));
        }
        return reports;
    }

    /** Returns a survey whose two looks show the same. */
    static ReplicaSurvey survey(List<String> streams, long... sequences) {
        return ReplicaSurvey.of(of(streams, sequences), of(streams, sequences));
    }

    private static ReplicaReport follower(String name) {
        return new ReplicaReport(name, true, false, Duration.ofMillis(500), 0);
    }
}
