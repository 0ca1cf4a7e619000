package io.unibus.bootstrap;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses the cluster name of a node's server, which connects only to servers with the same one. Nodes that have not
 * served meet under {@code STEM+new}, and name the cluster that they found {@code STEM-ID}. A cluster that an earlier
 * release founded is named by its stem alone. Pure functions.
 */
public final class ClusterNames {
    /** The stem of a node without {@code --cluster-name}. */
    private static final String DEFAULT_STEM = "unibus";

    /** Ends the name under which empty nodes meet. No configured name has a plus sign. */
    private static final String UNFOUNDED = "+new";

    private static final int ID_DIGITS = 16;
    private static final Pattern ENDING =
            Pattern.compile("(-[0-9a-f]{" + ID_DIGITS + "}|" + Pattern.quote(UNFOUNDED) + ")$");

    private ClusterNames() {}

    /** Returns the name under which a node that has not served begins to look for the others. */
    public static String unfounded(String configured) {
        return stemOf(configured) + UNFOUNDED;
    }

    /** Returns the name of a cluster that is founded in a meeting. */
    static String founded(String meeting, String id) {
        return stemOf(meeting) + "-" + id.substring(0, ID_DIGITS);
    }

    /** Returns whether a node with a configured name may be in a cluster. Without a name, it may be in any. */
    public static boolean allows(String configured, String cluster) {
        return stemOf(configured).equals(DEFAULT_STEM) || stemOf(configured).equals(stemOf(cluster));
    }

    /** Returns whether two servers differ only because one of them has not learned the name of the other yet. */
    public static boolean isOneStillLearning(String one, String other) {
        return (isUnfounded(one) && allows(one, other)) || (isUnfounded(other) && allows(other, one));
    }

    /**
     * Returns the name under which a node that has not served should meet the others. All such nodes rank names alike,
     * so they come together.
     *
     * @param present the name of its present meeting
     * @param seen the names of the servers at its configured routes
     * @param running those of {@code seen} whose servers run with their stores, once for each server
     */
    static String toMeetUnder(String configured, String present, Collection<String> seen, List<String> running) {
        return Stream.concat(Stream.of(present), seen.stream().filter(name -> allows(configured, name)))
                .max(Comparator.<String>comparingLong(
                                name -> running.stream().filter(name::equals).count())
                        .thenComparing(name -> !isUnfounded(name))
                        .thenComparing(name -> !stemOf(name).equals(DEFAULT_STEM))
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(present);
    }

    private static boolean isUnfounded(String name) {
        return name.endsWith(UNFOUNDED);
    }

    private static String stemOf(String name) {
        return ENDING.matcher(name).replaceFirst("");
    }
}
