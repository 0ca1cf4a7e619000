package io.unibus.node.health;

import io.unibus.node.backup.BackupState;
import io.unibus.node.health.Finding.Kind;
import io.unibus.node.tls.NodeTls;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Finds the problems of a node's own disk, certificate and backups. */
final class HostFindings {
    private static final long MIB = 1L << 20;
    /** The time that a backup may take before the one before it counts as overdue. */
    private static final Duration BACKUP_GRACE = Duration.ofMinutes(10);

    private HostFindings() {}

    /** Warns below a tenth of the disk or 2 GiB, whichever is less; is critical below a hundredth or 256 MiB. */
    static List<Finding> of(DiskSpace disk) {
        String text = "The disk of the data directory has only " + disk.free() / MIB + " MiB free.";
        String advice = "Free space there, or enlarge the disk.";
        if (disk.free() < Math.min(disk.total() / 100, 256 * MIB)) {
            return List.of(Finding.critical(Kind.DISK, text, advice));
        }
        return disk.free() < Math.min(disk.total() / 10, 2048 * MIB)
                ? List.of(Finding.warning(Kind.DISK, text, advice))
                : List.of();
    }

    static List<Finding> of(NodeTls.Report tls, Instant now) {
        String advice = "Put a valid certificate and its key in place; the node takes them within seconds.";
        if (now.isAfter(tls.expires())) {
            return List.of(
                    Finding.critical(Kind.CERTIFICATE, "The certificate expired on " + tls.expires() + ".", advice));
        }
        return tls.problems().stream()
                .map(line -> Finding.warning(Kind.CERTIFICATE, "TLS needs attention: " + line + ".", advice))
                .toList();
    }

    static List<Finding> of(BackupState backup) {
        if (backup.problem().isPresent()) {
            return List.of(Finding.warning(
                    Kind.BACKUP,
                    Sentences.of("the last backup failed: " + backup.problem().get()),
                    "Remove the cause; the node tries again by itself."));
        }
        Duration overdue = backup.config().every().multipliedBy(2).plus(BACKUP_GRACE);
        return backup.age().filter(age -> age.compareTo(overdue) > 0).stream()
                .map(age -> Finding.warning(
                        Kind.BACKUP,
                        "The last good backup is " + age.toMinutes() + " minutes old.",
                        "Check that " + backup.config().directory() + " can be written."))
                .toList();
    }
}
