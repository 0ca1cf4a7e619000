package io.unibus.benchmarks;

import io.unibus.client.Profile;
import io.unibus.client.Rooms;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The bundle and the libraries of one source tree, with a node of that bundle and two users.
 *
 * @param worker the user whom the admin invites into each room
 */
record BundleUnderTest(BenchmarkRun run, Path tree, NodeUnderTest node, BusAdmin admin, Profile worker) {
    private static final String BUNDLE = "target/bundle";
    private static final double TICKS_PER_SECOND = 100;
    /** The place of {@code cutime} after the name in /proc/self/stat. The next is {@code cstime}. */
    private static final int CHILDREN_TIME_FIELD = 13;

    /** The processor time of a command, and that of the node's Java process meanwhile. */
    record CommandCost(double commandSeconds, double nodeSeconds) {
        double seconds() {
            return commandSeconds + nodeSeconds;
        }
    }

    /** Measurements of this tree's bundle and of the last release's. */
    interface Comparison {
        void measure(BundleUnderTest own, BundleUnderTest old) throws Exception;
    }

    /** Measurements of this tree's bundle. */
    interface Measurement {
        void measure(BundleUnderTest bundle) throws Exception;
    }

    /** Runs a measurement with a new node. */
    static void alone(BenchmarkRun run, Measurement measurement) throws Exception {
        try (NodeUnderTest node = startNode(run.root(), run.scratch().child("own"))) {
            measurement.measure(of(run, run.root(), node));
        }
    }

    /** Runs a comparison, with a new node for each bundle. */
    static void besideRelease(BenchmarkRun run, Comparison comparison) throws Exception {
        Path release = BenchmarkRun.release();
        try (NodeUnderTest node = startNode(run.root(), run.scratch().child("own"));
                NodeUnderTest oldNode = startNode(release, run.scratch().child("old"))) {
            comparison.measure(of(run, run.root(), node), of(run, release, oldNode));
        }
    }

    /** Starts the node of a tree's bundle, which the caller closes. */
    private static NodeUnderTest startNode(Path tree, Path directory) throws IOException {
        return NodeUnderTest.startRelease(tree.resolve(BUNDLE), directory, NodeUnderTest.asDeployed());
    }

    private static BundleUnderTest of(BenchmarkRun run, Path tree, NodeUnderTest node)
            throws IOException, InterruptedException {
        BusAdmin admin = BusAdmin.of(run, node);
        return new BundleUnderTest(
                run, tree, node, admin, admin.newProfile(node.data().resolveSibling("worker")));
    }

    Profile owner() {
        return admin.profile();
    }

    /** Returns the id of a new room of both users. */
    String newRoom(RoomPolicy policy) {
        Rooms rooms = admin.roomsOf(owner().identity());
        RoomId room = rooms.create(Optional.empty(), policy).roomId();
        rooms.invite(room, worker.identity().endpoint(), MemberRole.MEMBER);
        return room.value();
    }

    /** Lets the command of the last release create a queue of both users on this node. Such a queue has no archive. */
    void newQueueOf(BundleUnderTest release, String subject) throws IOException, InterruptedException {
        String size = String.valueOf(JobSetup.LIMITS.maxBytes());
        for (String[] words :
                List.of(new String[] {"room", "create", subject, "--flows", "--history-bytes", size}, new String[] {
                    "room", "invite", subject, worker.identity().endpoint().toString()
                })) {
            ChildProcess.secondsOf(release.unibus(owner(), words).redirectOutput(ProcessBuilder.Redirect.DISCARD));
        }
    }

    void deleteRoom(String room) {
        admin.control(owner().identity()).deleteRoom(new RoomId(room));
    }

    /** Returns the command of {@code cost_peer.py}, with a private gateway. */
    ProcessBuilder probe(Profile user) {
        return command(user, "python3", run.probe("cost_peer.py"));
    }

    /** Returns the command of a probe that uses the TypeScript library in a queue, with a private gateway. */
    ProcessBuilder script(Profile user, String name, String queue) {
        return command(user, "node", run.probe(name), tree.toString(), queue);
    }

    ProcessBuilder unibus(Profile user, String... words) {
        return command(user, tree.resolve(BUNDLE + "/bin/unibus").toString(), words);
    }

    ProcessBuilder command(Profile user, String program, String... words) {
        ProcessBuilder builder = LineProcess.command(run, user.file(), program);
        builder.command().addAll(List.of(words));
        builder.environment().put("PATH", tree.resolve(BUNDLE + "/bin") + ":" + System.getenv("PATH"));
        builder.environment().put("PYTHONPATH", tree.resolve("sdk/python/src").toString());
        builder.environment().remove("UNIBUS_JAR");
        builder.environment().remove("UNIBUS_GATEWAY");
        return builder;
    }

    /** Runs a command as the owner. No other child of this process may end meanwhile. */
    CommandCost costOf(String... words) throws IOException, InterruptedException {
        ProcessHandle java = ProcessHandle.of(node.pid()).orElseThrow();
        double nodeBefore = ChildProcess.processorSecondsOf(java);
        double before = secondsOfEndedChildren();
        ChildProcess.secondsOf(unibus(owner(), words).redirectOutput(ProcessBuilder.Redirect.DISCARD));
        return new CommandCost(secondsOfEndedChildren() - before, ChildProcess.processorSecondsOf(java) - nodeBefore);
    }

    private static double secondsOfEndedChildren() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Double.parseDouble(fields[CHILDREN_TIME_FIELD]) + Double.parseDouble(fields[CHILDREN_TIME_FIELD + 1]))
                / TICKS_PER_SECOND;
    }
}
