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

    private static String newName() {
        return "unibus-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }
}
