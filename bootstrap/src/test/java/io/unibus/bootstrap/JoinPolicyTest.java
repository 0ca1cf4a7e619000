package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JoinPolicyTest {
    private static final List<String> NOBODY = List.of();
    private static final Instant NOW = Instant.parse("2026-12-23T12:00:00Z");
    private static final long LONG = 60_000;

    private static DiskRecord empty(String name) {
        return DiskRecord.blank("disk-of-" + name);
    }

    private static DiskRecord served(String name, String cluster) {
        return served(name, cluster, NOW);
    }

    private static DiskRecord served(String name, String cluster, Instant markedAt) {
        DiskRecord.Mark mark = new DiskRecord.Mark("_fence." + name, markedAt.getEpochSecond(), markedAt);
        return new DiskRecord(
                "disk-of-" + name, Optional.of(cluster), true, 3, Set.of(), Optional.of(mark), false, Map.of(), 0);
    }

    private static DiskRecord hourOld(String name) {
        return served(name, "x", NOW.minus(Duration.ofHours(1)));
    }

    private static JoinClaim waits(String name, DiskRecord disk) {
        return new JoinClaim(
                name, "server-" + name, name + ":6222", disk, false, false, Optional.empty(), Set.of(), 100);
    }

    /** Returns the claim of an empty node that hears the named nodes, among them itself. */
    private static JoinClaim proposes(String name, String... founders) {
        Set<String> disks =
                Stream.of(founders).map(other -> empty(other).disk()).collect(Collectors.toSet());
        return new JoinClaim(
                name, "server-" + name, name + ":6222", empty(name), false, false, Optional.empty(), disks, 100);
    }

    private static JoinClaim hearsAll(String name) {
        return proposes(name, "n1", "n2", "n3");
    }

    private static DiskRecord marked(String name, long revision, String... members) {
        Set<String> ids = Stream.of(members).map(PeerId::of).collect(Collectors.toSet());
        return served(name, "x").withMark(new DiskRecord.Mark("_fence." + name, revision, NOW, ids));
    }

    private static JoinClaim runs(String name, DiskRecord disk, boolean quorum, String... founders) {
        return new JoinClaim(
                name, "server-" + name, name + ":6222", disk, true, quorum, Optional.of(true), Set.of(founders), 0);
    }

    private static JoinPolicy.Decision decide(DiskRecord own, List<JoinClaim> heard, List<String> silent) {
        return decide("n1", own, heard, silent, LONG);
    }

    private static JoinPolicy.Decision decide(
            String name, DiskRecord own, List<JoinClaim> heard, List<String> silent, long unchangedMillis) {
        return new JoinPolicy(name, 3, false, unchangedMillis).decide(own, heard, List.of(), silent);
    }

    private static ClusterAdmission admission(JoinPolicy.Decision decision) {
        assertThat(decision).isInstanceOf(JoinPolicy.Decision.Join.class);
        return ((JoinPolicy.Decision.Join) decision).admission();
    }

    private static String waitsFor(JoinPolicy.Decision decision) {
        assertThat(decision).isInstanceOf(JoinPolicy.Decision.Wait.class);
        return ((JoinPolicy.Decision.Wait) decision).why();
    }

    private static String refusal(JoinPolicy.Decision decision) {
        assertThat(decision).isInstanceOf(JoinPolicy.Decision.Refuse.class);
        return ((JoinPolicy.Decision.Refuse) decision).why();
    }

    @Test
    void aNodeDoesNotJoinUnderAnotherName() {
        DiskRecord disk = served("n1", "x").withNodes(3, Set.of("n1", "n2"));
        List<JoinClaim> others = List.of(waits("n2", served("n2", "x")), waits("n3", served("n3", "x")));
        admission(decide("n1", disk, others, NOBODY, LONG));
        assertThat(refusal(decide("n4", disk, others, NOBODY, LONG))).contains("n1 or n2", "--name");
    }

    @Test
    void allFoundersOfANewClusterComeToTheSameId() {
        ClusterAdmission first = admission(decide(empty("n1"), List.of(hearsAll("n2"), hearsAll("n3")), NOBODY));
        ClusterAdmission second =
                admission(decide("n2", empty("n2"), List.of(hearsAll("n3"), hearsAll("n1")), NOBODY, 0));

        assertThat(first).isEqualTo(second);
        assertThat(first.mayCreate()).isTrue();
        assertThat(first.cluster()).matches("[0-9a-f]{32}");
    }

    @Test
    void noClusterIsFoundedWhileAnotherFounderHearsOtherNodes() {
        for (JoinClaim other : List.of(proposes("n3", "n1", "n3"), proposes("n3", "n1", "n2", "n3", "n4"))) {
            assertThat(waitsFor(decide(empty("n1"), List.of(hearsAll("n2"), other), NOBODY)))
                    .contains("n3 has not heard the same nodes");
        }
    }

    @Test
    void removedNodeDoesNotJoinRunningOrStartingNodes() {
        DiskRecord witness = marked("n2", 20, "n2", "n3");
        for (DiskRecord own : List.of(marked("n1", 10, "n1", "n2", "n3"), marked("n1", 10))) {
            for (JoinClaim claim : List.of(runs("n2", witness, true), waits("n2", witness))) {
                assertThat(refusal(decide(own, List.of(claim), NOBODY)))
                        .contains("was removed", "an empty data directory");
            }
        }
    }

    @Test
    void nodeIsNotTakenForRemovedByThoseWhoKnowLess() {
        DiskRecord own = marked("n1", 10, "n1", "n2", "n3");

        admission(decide(own, List.of(waits("n2", marked("n2", 5, "n2", "n3"))), NOBODY));
        admission(decide(own, List.of(waits("n2", marked("n2", 20))), NOBODY));
        admission(decide(empty("n1"), List.of(runs("n2", marked("n2", 20, "n2", "n3"), true)), NOBODY));
        DiskRecord notYetAdded = marked("n1", 10, "n2", "n3");
        admission(decide(notYetAdded, List.of(waits("n2", marked("n2", 20, "n2", "n3"))), NOBODY));
    }

    @Test
    void noNewClusterIsFoundedWhileANodeIsSilent() {
        assertThat(waitsFor(decide(empty("n1"), List.of(waits("n2", empty("n2"))), List.of("n3 refuses connections"))))
                .isEqualTo("a new cluster is created once all of its nodes have answered; peers not connected: n3"
                        + " refuses connections");
    }

    @Test
    void nodeWithDataDoesNotJoinTwoEmptyNodes() {
        List<JoinClaim> others = List.of(waits("n2", empty("n2")), waits("n3", empty("n3")));

        assertThat(refusal(decide(served("n1", "x"), others, NOBODY)))
                .contains("1 of the 3 nodes")
                .contains("n2, n3 have empty data directories")
                .contains("its data is unchanged. To do:");
    }

    @Test
    void emptyNodesWaitForTheClusterThatAnotherNodeHasServed() {
        List<JoinClaim> others = List.of(waits("n2", empty("n2")), waits("n3", served("n3", "x")));

        assertThat(waitsFor(decide(empty("n1"), others, NOBODY))).startsWith("n3 has served a cluster");
        assertThat(waitsFor(decide(empty("n1"), List.of(runs("n3", served("n3", "x"), false)), NOBODY)))
                .startsWith("n3 has served a cluster already: this node's data directory is empty");
        assertThat(refusal(new JoinPolicy("n1", 3, true, LONG).decide(empty("n1"), others, List.of(), NOBODY)))
                .contains("without --new-cluster");
    }

    @Test
    void emptyNodeJoinsAClusterThatHasAQuorumWithoutIt() {
        ClusterAdmission admission = admission(
                decide(empty("n1"), List.of(runs("n2", served("n2", "x"), true)), List.of("n3 refuses connections")));

        assertThat(admission).isEqualTo(new ClusterAdmission("x", false, Set.of()));
        assertThat(admission.mayCreate()).isFalse();
    }

    @Test
    void majorityWithDataStartsWithoutTheThirdNode() {
        assertThat(admission(decide(
                        served("n1", "x"), List.of(waits("n2", served("n2", "x"))), List.of("n3 cannot be reached"))))
                .isEqualTo(new ClusterAdmission("x", true, Set.of()));
        assertThat(admission(decide(
                        served("n1", "x"), List.of(waits("n2", served("n2", "x")), waits("n3", empty("n3"))), NOBODY)))
                .isEqualTo(new ClusterAdmission("x", true, Set.of()));
        assertThat(waitsFor(decide(served("n1", "x"), List.of(), List.of("n2 refuses connections", "n3 is gone"))))
                .contains("2 are needed; peers not connected: n2 refuses connections, n3 is gone");
    }

    @Test
    void aClusterOfOneGrows() {
        DiskRecord alone = served("n1", "x").withNodes(1, Set.of());

        assertThat(admission(decide(alone, List.of(waits("n2", empty("n2")), waits("n3", empty("n3"))), NOBODY)))
                .isEqualTo(new ClusterAdmission("x", true, Set.of()));
    }

    @Test
    void aFounderThatIsLateFollowsTheOthers() {
        DiskRecord own = empty("n1");
        JoinClaim founder = runs("n2", empty("n2").joined("x"), false, own.disk(), "disk-of-n2", "disk-of-n3");

        assertThat(admission(decide(own, List.of(founder), List.of("n3 refuses connections")))
                        .cluster())
                .isEqualTo("x");
        assertThat(waitsFor(decide(DiskRecord.blank("another disk"), List.of(founder), NOBODY)))
                .contains("n2 has begun a new cluster");
    }

    @Test
    void nodeThatWasNeverReadyDoesNotPreventANewCluster() {
        DiskRecord begun = empty("n1").joined("x");

        assertThat(admission(decide(begun, List.of(hearsAll("n2"), hearsAll("n3")), NOBODY))
                        .mayCreate())
                .isTrue();
        assertThat(admission(decide(begun, List.of(waits("n2", served("n2", "x"))), List.of("n3 is gone"))))
                .as("but it took part in acknowledged writes")
                .isEqualTo(new ClusterAdmission("x", false, Set.of()));
    }

    @Test
    void nodeWithTheDiskOfAnotherClusterDoesNotJoin() {
        DiskRecord own = served("n1", "old");

        assertThat(refusal(decide(
                        own, List.of(runs("n2", served("n2", "x"), true), waits("n3", served("n3", "x"))), NOBODY)))
                .contains("n2, n3 have served another cluster");
        assertThat(waitsFor(decide(
                        own, List.of(waits("n2", served("n2", "x")), waits("n3", served("n3", "old"))), NOBODY)))
                .contains("n2 has served another cluster");
    }

    /**
     * Two disks that agree on the past are a majority. The one that has seen more must be there before both may vote.
     */
    @Test
    void oldCopiesOfTwoDisksDoNotVoteWithoutTheThird() {
        DiskRecord newest = served("n3", "x");
        ClusterAdmission joins = new ClusterAdmission("x", true, Set.of());

        assertThat(admission(decide(hourOld("n1"), List.of(waits("n2", hourOld("n2")), waits("n3", newest)), NOBODY)))
                .as("one of them is no majority")
                .isEqualTo(joins);
        List<JoinClaim> firstVoters = List.of(runs("n1", hourOld("n1"), false), runs("n3", newest, false));
        assertThat(waitsFor(decide("n2", hourOld("n2"), firstVoters, NOBODY, LONG)))
                .isEqualTo("this node's data is older than that of n3: it joins once that node has a quorum");
        assertThat(admission(decide("n2", hourOld("n2"), List.of(runs("n3", newest, true)), NOBODY, LONG)))
                .isEqualTo(joins);
        assertThat(admission(decide("n3", newest, List.of(waits("n1", hourOld("n1"))), List.of("n2 is gone"), LONG)))
                .isEqualTo(joins);
    }

    @Test
    void oldDiskWaitsForOneAsOldThatIsJustStarting() {
        List<JoinClaim> newest = List.of(waits("n3", served("n3", "x")));
        JoinPolicy policy = new JoinPolicy("n2", 3, false, LONG);

        assertThat(waitsFor(policy.decide(hourOld("n2"), newest, List.of(waits("n1", hourOld("n1"))), NOBODY)))
                .contains("older than that of n3");
        assertThat(admission(policy.decide(hourOld("n2"), newest, List.of(), List.of("n1 is gone")))
                        .served())
                .isTrue();
    }

    @Test
    void nodesThatStartTogetherWaitAMomentForTheThird() {
        List<JoinClaim> second = List.of(waits("n2", served("n2", "x")));
        List<String> silent = List.of("n3 refuses connections");

        assertThat(waitsFor(decide("n1", served("n1", "x"), second, silent, 1_000)))
                .isEqualTo("a node that has not answered yet may have newer data; peers not connected: n3"
                        + " refuses connections");
        assertThat(admission(decide("n1", served("n1", "x"), second, silent, 3_000))
                        .served())
                .isTrue();
    }

    @Test
    void nodeDoesNotJoinAClusterThatLacksWhatItHasServed() {
        DiskRecord own = served("n1", "x");
        List<JoinClaim> electing = List.of(forgets("n2", false), forgets("n3", false));

        assertThat(waitsFor(decide("n1", own, electing, NOBODY, 9_000))).contains("have not reported yet");
        assertThat(admission(decide("n1", own, electing, NOBODY, LONG)).served())
                .as("they need this one")
                .isTrue();
        assertThat(refusal(decide(own, List.of(forgets("n2", true), forgets("n3", false)), NOBODY)))
                .contains("lack data that this node has served")
                .contains("its data is unchanged. To do:");
        assertThat(admission(decide(own, List.of(forgets("n2", false)), List.of("n3 is gone")))
                        .served())
                .as("one alone elects nobody")
                .isTrue();
        assertThat(refusal(decide(own.asDiverged(), List.of(waits("n2", served("n2", "x"))), NOBODY)))
                .as("after all have been started again")
                .contains("lack data that this node has served");
    }

    @Test
    void nodeWaitsForTheSecondAnswerIfTheFirstLacksItsData() {
        DiskRecord own = served("n1", "x");
        List<String> late = List.of("n3:6222");

        assertThat(waitsFor(decide("n1", own, List.of(forgets("n2", false)), late, 300)))
                .contains("lacks data of this one", "n3:6222");
        assertThat(waitsFor(decide("n1", own, List.of(forgets("n2", true)), late, LONG)))
                .as("a quorum shows that the silent one runs")
                .contains("lacks data of this one");
        assertThat(admission(decide("n1", own, List.of(runs("n2", served("n2", "x"), false)), late, 300))
                        .served())
                .as("an ordinary restart does not wait")
                .isTrue();
    }

    @Test
    void nodeWaitsIfItsOnlyPeerCannotTellAndHasAQuorumOrADiskOfAnotherAge() {
        DiskRecord own = served("n1", "x");
        List<String> late = List.of("n3:6222");
        for (JoinClaim peer : List.of(cannotTell(hourOld("n2"), false), cannotTell(served("n2", "x"), true))) {
            assertThat(waitsFor(decide("n1", own, List.of(peer), late, 9_000))).contains("cannot tell yet");
            admission(decide("n1", own, List.of(peer), late, 10_000));
        }
        admission(decide("n1", own, List.of(cannotTell(served("n2", "x"), false)), late, 0));
    }

    private static JoinClaim cannotTell(DiskRecord disk, boolean quorum) {
        return new JoinClaim("n2", "server-n2", "n2:6222", disk, true, quorum, Optional.empty(), Set.of(), 0);
    }

    private static JoinClaim forgets(String name, boolean quorum) {
        return new JoinClaim(
                name,
                "server-" + name,
                name + ":6222",
                served(name, "x"),
                true,
                quorum,
                Optional.of(false),
                Set.of(),
                0);
    }

    @Test
    void twoNodesWithTheSameNameDoNotJoin() {
        assertThat(waitsFor(decide(empty("n1"), List.of(waits("n1", empty("other"))), NOBODY)))
                .contains("--name");
    }
}
