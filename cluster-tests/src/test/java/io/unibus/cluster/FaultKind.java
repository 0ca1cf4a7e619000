package io.unibus.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * A kind of fault of a node or of its host, which can cause it and undo it.
 *
 * <p>A new fault is a constant here, with a case in {@code strike} and in {@code undo}; {@code hold} gives its duration
 * and {@code share} its weight. Check {@code ChaosIT#victims}, {@code sparesData} and {@code isOfNetwork}, and the
 * lists {@code LEAVES_SERVERS} and {@code CUTS_OFF} of {@code FaultRound}: a wrong entry makes the {@code Judge} report
 * false violations. Announce its log errors with {@code Scenario#expectError}. {@code -Dunibus.chaos.kinds=KIND} runs
 * it alone. A fault for one test needs no {@code FaultKind}: {@code Scenario} starts nodes, {@code ClusterNode} kills,
 * pauses and restarts them, {@code Mount} gives one its own disk.
 */
public enum FaultKind {
    KILL_JVM,
    KILL_CHILD,
    KILL_HOST,
    PAUSE_JVM,
    PAUSE_CHILD,
    /** Pauses the child of the node that leads a bucket. */
    PAUSE_LEADER,
    PAUSE_HOST,
    STOP,
    WIPE,
    /** The host dies and comes back; later it gets the disk that it had when it died. */
    OLD_DISK,
    /** The node is started anew with a log that nobody reads. */
    UNREAD_LOG,
    /** The node is started anew with a clock that is an hour ahead. Its server keeps the right time. */
    WRONG_CLOCK,
    ISOLATE,
    /** No other node hears it any more; it hears them. */
    MUTE,
    /** The packets from and to the node are late, and some are lost. */
    CONGEST,
    /** Each round trip between any two nodes takes 600 ms, whichever node is the victim. No packet is lost. */
    SLOW_LINKS;

    static final List<String> AN_HOUR_AHEAD = withFakeTime("FAKETIME=+1h");

    /**
     * Returns the words to put before a command that is to run with a wrong clock. They use the library of faketime(1),
     * since the program itself would not pass on a signal.
     */
    public static List<String> withFakeTime(String setting) {
        return List.of(
                "env",
                "LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1",
                setting,
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0"); // else the waits of Java end at once, and its threads spin
    }

    /** Returns whether it is a fault of the paths between the nodes. */
    public boolean isOfNetwork() {
        return this == ISOLATE || this == MUTE || slowsLinks();
    }

    /** Returns whether packets still pass, but too slowly for the usual work. */
    public boolean slowsLinks() {
        return this == CONGEST || this == SLOW_LINKS;
    }

    /** Returns whether two nodes can have it at once without the loss of an acknowledged change. */
    public boolean sparesData() {
        return this != WIPE && this != OLD_DISK;
    }

    /** Returns the weight of this fault in a random choice. */
    public int share() {
        return this == PAUSE_LEADER ? 5 : 1;
    }

    /** Returns a random duration for the fault. A paused leader mostly stays paused until another was elected. */
    public Duration hold(Random random) {
        return this == PAUSE_LEADER
                ? Duration.ofMillis(5_000L + random.nextInt(7_000))
                : Duration.ofMillis(random.nextInt(6_000));
    }

    void strike(Cluster cluster, ClusterNode node) {
        switch (this) {
            case KILL_JVM -> node.killJvm();
            case KILL_CHILD -> node.killChild();
            case KILL_HOST -> node.killHost();
            case PAUSE_JVM -> node.pauseJvm();
            case PAUSE_CHILD, PAUSE_LEADER -> node.pauseChild();
            case PAUSE_HOST -> node.pauseHost();
            case STOP -> node.stop();
            case WIPE -> {
                node.killHost();
                node.wipeData();
            }
            case OLD_DISK -> {
                node.killHost();
                node.copyData();
                node.restart();
            }
            case UNREAD_LOG -> restartThrough(node, NodeProcess.withUnreadLog(Path.of(node.dataDirectory() + ".pipe")));
            case WRONG_CLOCK -> restartThrough(node, AN_HOUR_AHEAD);
            case ISOLATE -> cluster.isolate(node.number());
            case MUTE -> cluster.mute(node.number());
            case CONGEST -> cluster.congest(node.number());
            case SLOW_LINKS -> cluster.slowAll();
        }
    }

    private static void restartThrough(ClusterNode node, List<String> command) {
        node.stop();
        node.through(command).restart();
    }

    /** Ends the fault. Returns before the node serves again. */
    void undo(Cluster cluster, ClusterNode node) {
        switch (this) {
            case KILL_JVM, KILL_HOST, STOP, WIPE -> node.start();
            case OLD_DISK -> {
                cluster.awaitReplicas(cluster.size()); // what only this node and one other have would be lost
                node.killHost();
                node.restoreData();
                node.start();
            }
            case UNREAD_LOG, WRONG_CLOCK -> {
                node.stop();
                node.through(List.of()).start();
            }
            case PAUSE_JVM, PAUSE_CHILD, PAUSE_LEADER, PAUSE_HOST -> node.resume();
            case ISOLATE, MUTE, CONGEST, SLOW_LINKS -> cluster.heal();
            case KILL_CHILD -> {
                // the node starts it again by itself
            }
        }
    }
}
