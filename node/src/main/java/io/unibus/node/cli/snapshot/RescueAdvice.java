package io.unibus.node.cli.snapshot;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;

/** The steps that follow a rescue or a restore. They give the cluster a new name, since servers of one name and key connect to each other. */
final class RescueAdvice {
    private RescueAdvice() {}

    static String afterWriting(Path file) {
        return """
                unibus: changes that only the other nodes had may be missing, including revocations. To do:
                1. Stop the peers, and move %s out of the data directory if it is in there.
                2. Give the new cluster a new name, or a lost host that wakes up can erase its disks. On each host, run:
                     sed -i '/^cluster-name=/d' /etc/unibus/node.properties
                     echo cluster-name=%s >> /etc/unibus/node.properties
                3. Start all nodes with empty data directories, and import the file with `unibus snapshot import`.
                4. Take the lost hosts out of the line urls= in each peer's profile.
                5. Repeat your latest revocations, and rekey the encrypted rooms.
                """.formatted(file, newName());
    }

    /** Returns the warning for an import into a cluster that has the name of the snapshot's cluster. */
    static String afterImportUnder(String name) {
        return "warning: this cluster is named " + name
                + ", as is the one that the snapshot comes from. If a host of that"
                + " cluster wakes up with its old data and the same key, it can erase the disks of this one. To do, unless"
                + " no such host is left: before peers connect, stop all nodes, move their data directories aside, set"
                + " cluster-name=" + newName() + " in /etc/unibus/node.properties on each host, start them, and import"
                + " again";
    }

    private static String newName() {
        return "unibus-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }
}
