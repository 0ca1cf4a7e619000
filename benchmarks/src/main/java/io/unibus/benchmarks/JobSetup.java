package io.unibus.benchmarks;

import io.unibus.client.Profile;
import io.unibus.client.Rooms;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rooms and probes of a part about jobs. Each probe is a member of its own. The creator closes it, which ends the probes. */
final class JobSetup implements AutoCloseable {
    static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofDays(1), 64 << 20);
    static final RoomPolicy QUEUE = RoomPolicy.DEFAULT.withQueue(LIMITS);
    static final RoomPolicy HISTORY = RoomPolicy.DEFAULT.withHistory(LIMITS);

    private final BenchmarkRun run;
    private final BusAdmin admin;
    private final Rooms rooms;
    private final List<Endpoint> members = new ArrayList<>();
    private final List<LineProcess> probes = new ArrayList<>();

    JobSetup(BenchmarkRun run, BusAdmin admin) {
        this.run = run;
        this.admin = admin;
        this.rooms = admin.roomsOf(admin.newUser());
    }

    /** Returns the profile of a new member of all later rooms. */
    Path newProfile() {
        Profile profile = admin.newProfile(run.scratch().path().resolve("member" + members.size()));
        members.add(profile.identity().endpoint());
        return profile.file();
    }

    /** Returns the id of a new room. */
    String newRoom(RoomPolicy policy) {
        RoomId room = rooms.create(Optional.empty(), policy).roomId();
        members.forEach(member -> rooms.invite(room, member, MemberRole.MEMBER));
        return room.value();
    }

    /** Starts that many probes in Java, each with a heap of 256 MiB. */
    List<LineProcess> startJava(int count) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return start(
                count,
                java,
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                JobProbe.class.getName());
    }

    List<LineProcess> start(int count, String... command) throws IOException {
        Duration limit = Duration.ofMinutes(
                        4 + (long) run.options().rounds() * run.options().seconds())
                .plusSeconds(10L * run.options().warmUp());
        for (int i = 0; i < count; i++) {
            probes.add(LineProcess.start(LineProcess.command(run, newProfile(), command), limit));
        }
        return List.copyOf(probes.subList(probes.size() - count, probes.size()));
    }

    /** Returns a crew in a new queue. The first probe submits, and the others work. */
    JobCrew crew(List<LineProcess> some) {
        return JobCrew.of("use jobs " + newRoom(QUEUE), some);
    }

    /** Returns such a crew for the {@link JobFloor}. */
    JobCrew floor(List<LineProcess> some) {
        return JobCrew.of("use floor " + newRoom(HISTORY), some);
    }

    @Override
    public void close() throws IOException {
        if (!probes.isEmpty()) {
            try {
                probes.remove(0).close();
            } finally {
                close();
            }
        }
    }
}
