package io.unibus.cluster;

import io.unibus.testsupport.FullTier;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The system properties that make a test longer, or repeat one. */
public final class Settings {
    private Settings() {}

    /** Returns how often the Java process is killed. */
    public static int killRounds() {
        return Integer.getInteger("unibus.kill.rounds", FullTier.size(3, 6));
    }

    /** Returns how long many clients work at once. */
    public static Duration load() {
        return Duration.ofSeconds(Long.getLong("unibus.load.seconds", FullTier.size(4, 8)));
    }

    /** Returns how long random faults go on. */
    public static Duration chaos() {
        return Duration.ofSeconds(
                Math.round(60 * Double.parseDouble(System.getProperty("unibus.chaos.minutes", "0.5"))));
    }

    /** Returns the kinds of faults: those of a list with commas, or else all in {@code dev/full}, and four in CI. */
    public static List<FaultKind> chaosKinds() {
        String usual = FullTier.isRunning() ? "" : "KILL_HOST,ISOLATE,WIPE,STOP";
        String names = System.getProperty("unibus.chaos.kinds", usual);
        return names.isEmpty()
                ? List.of(FaultKind.values())
                : Stream.of(names.split(",", -1)).map(FaultKind::valueOf).toList();
    }

    /** Returns whether the fault suite has a phase: one of a list with commas, or else any, but only the first two in CI. */
    public static boolean runs(SuitePhase phase) {
        String names = System.getProperty("unibus.phases", "");
        return names.isEmpty()
                ? phase == SuitePhase.FAULTS || phase == SuitePhase.HARM || FullTier.isRunning()
                : Stream.of(names.split(",", -1))
                        .map(SuitePhase::valueOf)
                        .toList()
                        .contains(phase);
    }

    /** Returns how long the clients of a {@link Workload} rest after each request: less loads the nodes more. */
    static Duration pause() {
        return Duration.ofMillis(Long.getLong("unibus.pause.millis", 50));
    }

    /** Returns how often each fault of a node is repeated. */
    public static int rounds() {
        return Integer.getInteger("unibus.rounds", 1);
    }

    /** Returns how many harms to disks the fault suite causes in place of its other faults; 0 if it causes those. */
    public static int harms() {
        return Integer.getInteger("unibus.harms", 0);
    }

    /** Returns how often somebody is revoked, or let into a room, while connected. */
    public static int revocations() {
        return Integer.getInteger("unibus.revocations", FullTier.size(3, 5));
    }

    /** Returns how often a stranger tries to log in, and fails. */
    public static int refusedLogins() {
        return Integer.getInteger("unibus.refused.logins", 1_000);
    }

    /** Returns how many damaged requests a node is sent over HTTP; on the bus it gets a tenth as many lines. */
    public static int fuzzedRequests() {
        return Integer.getInteger("unibus.fuzz.requests", 5_000);
    }

    /**
     * Returns a generator that makes the same choices in every run. When a number of requests is given, it makes new
     * ones, to find new damage.
     */
    public static Random fuzzRandom() {
        return System.getProperty("unibus.fuzz.requests") == null ? random() : random(System.nanoTime());
    }

    /** Returns how often the certificate of the nodes is renewed. */
    public static int renewals() {
        return Integer.getInteger("unibus.renewals", FullTier.size(1, 2));
    }

    /** Returns how many connections of other users each node has meanwhile. */
    public static int crowd() {
        return Integer.getInteger("unibus.crowd", 50);
    }

    /** Returns how many connections of jnats each node has over TLS, of which each takes eight threads of the test. */
    public static int crowdOverTls() {
        return Integer.getInteger("unibus.crowd", 10);
    }

    /** Returns how often a member is removed while all others speak. */
    public static int removals() {
        return Integer.getInteger("unibus.removals", FullTier.size(1, 2));
    }

    /** Returns how often a bot is killed that goes on where it was. */
    public static int botKills() {
        return Integer.getInteger("unibus.bot.kills", FullTier.size(2, 5));
    }

    /** Returns how many jobs are done while their workers, their submitter and a node are killed. */
    public static int jobs() {
        return Integer.getInteger("unibus.jobs", 60);
    }

    /** Returns how often two nodes race to change the key of one room. */
    public static int races() {
        return Integer.getInteger("unibus.races", FullTier.size(20, 50));
    }

    /** Returns how many records the buckets have when they get more replicas. */
    public static int records() {
        return Integer.getInteger("unibus.records", 2_000);
    }

    /** Returns how long decisions are asked for on a node without a quorum. */
    public static Duration quorumLoss() {
        return Duration.ofSeconds(Long.getLong("unibus.quorum.seconds", 6));
    }

    /** Returns a generator with the seed {@code -Dunibus.seed}, or else with the same one in every run. */
    public static Random random() {
        return random(1);
    }

    private static Random random(long fallback) {
        long seed = Long.getLong("unibus.seed", fallback);
        System.out.println("random seed " + seed + " (repeat with -Dunibus.seed=" + seed + ")");
        return new Random(seed);
    }
}
