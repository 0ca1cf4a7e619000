package io.unibus.node.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.unibus.client.HostUser;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.storage.NodeStore;
import io.unibus.protocol.Handle;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.store.Store;
import io.unibus.store.invitation.InvitationRegistry;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which revocations an import repeats. Each test begins with a backup in which alice and bob are active. */
@SuppressWarnings("NullAway.Init")
final class RestoredRevocationsTest {
    private static final String STARTED =
            "{\"time\":\"2026-11-21T08:50:00.000Z\",\"node\":\"a\",\"kind\":\"started\"}\n";

    @TempDir
    private Path directory;

    private String alice;
    private String bob;

    @BeforeEach
    void backUp() {
        alice = succeed("identity new DIR/alice.seed").out().strip();
        bob = succeed("identity new DIR/bob.seed").out().strip();
        succeed("user add " + alice + " --handle alice --admin --data-dir DIR/data");
        succeed("user add " + bob + " --handle bob --data-dir DIR/data");
        succeed("snapshot export DIR/backup --data-dir DIR/data");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data.old", "data.1700000000", "data.old/data", "data/old"})
    void revokedUserStaysRevoked(String aside) throws IOException {
        succeed("user revoke bob --data-dir DIR/data");
        setAside(aside);

        assertThat(restore())
                .contains("imported as revoked: bob (" + bob + ")", "logged in " + directory.resolve(aside));
        assertThat(users()).containsPattern("bob .*revoked").containsPattern("alice .*active");
        assertThat(directory.resolve("data/backup-due")).exists();
    }

    @Test
    void importWithoutALogSaysWhatItUndoes() throws IOException {
        succeed("user revoke bob --data-dir DIR/data");
        setAside("elsewhere");

        assertThat(restore())
                .contains(
                        "a restore undoes the revocations after its backup, and no old audit log",
                        "accept-rollback --all");
        assertThat(users()).containsPattern("bob .*active");
    }

    @Test
    void importCanBeRepeatedWithoutTheOldLogAndTheNextRestoreKnowsItToo() throws IOException {
        succeed("user revoke bob --data-dir DIR/data");
        setAside("data.1");
        restore();
        restore();
        Files.move(directory.resolve("data.1"), directory.resolve("gone"));
        Files.move(directory.resolve("data/audit.log"), directory.resolve("log"));

        restore();
        assertThat(users()).containsPattern("bob .*revoked");

        Files.move(directory.resolve("log"), directory.resolve("data/audit.log"));
        setAside("data.2");
        restore();
        assertThat(users()).containsPattern("bob .*revoked");
    }

    @Test
    void revocationIsFoundInARotatedLogBehindACutLine() throws IOException {
        setAside("data.old");
        append("data.old/audit.log.9", STARTED.substring(0, 40) + "\0\0" + changed("user-revoked", bob));
        append("data.old/audit.log", asked("user-revoked", alice, "", "done").replaceFirst(",\"answer.*\n", ""));

        assertThat(restore()).contains("is cut or damaged");
        assertThat(users()).containsPattern("bob .*revoked").containsPattern("alice .*active");
    }

    @Test
    void refusedRevocationIsNotRepeatedButOneWithoutAnOutcomeIs() throws IOException {
        setAside("data.old");
        append("data.old/audit.log", asked("user-revoked", bob, "", "admin-required"));
        append("data.old/audit.log", asked("user-revoked", alice, "", "outcome-unknown"));

        assertThat(restore()).contains("no admin of the backup is left");
        assertThat(users()).containsPattern("bob .*active").containsPattern("alice .*revoked");
    }

    @ParameterizedTest
    @CsvSource({
        "invitation-revoked, 2, false, revoked",
        "invitation-redeemed, 2, true, void",
        "invitation-redeemed, 1, false, void",
        "invitation-redeemed, 2, false, active"
    })
    void invitationStaysEndedAlsoForAJoinerWhomTheBackupLacks(
            String what, int uses, boolean isJoinerRevoked, String status) throws IOException {
        InvitationId id = new InvitationId("a".repeat(64));
        InvitationTerms terms = new InvitationTerms(
                id,
                Optional.empty(),
                Optional.of(new Handle("carol")),
                UserRole.MEMBER,
                uses,
                Instant.now().plus(HangLimit.DURATION));
        try (Store store = NodeStore.open(directory.resolve("data"), HangLimit.DURATION)) {
            new InvitationRegistry(store, Clock.systemUTC()).register(terms, Optional.empty());
        }
        Files.delete(directory.resolve("backup"));
        succeed("snapshot export DIR/backup --data-dir DIR/data");
        setAside("data.old");
        String carol = succeed("identity new DIR/carol.seed").out().strip();
        append("data.old/audit.log", asked(what, carol, ",\"invitation\":\"" + id + "\"", "done"));
        if (isJoinerRevoked) {
            append("data.old/audit.log", changed("user-revoked", carol));
        }

        restore();

        succeed("snapshot export DIR/restored --data-dir DIR/data");
        assertThat(directory.resolve("restored")).content().containsPattern(id + ".*\"status\":\"" + status + '"');
    }

    @Test
    void logOfAnotherInstallationRevokesNobody() throws IOException {
        setAside("data.old");
        Files.createDirectory(directory.resolve("data.staging"));
        append("data.staging/audit.log", changed("user-added", bob) + changed("user-revoked", bob));
        succeed("user add " + bob + " --handle bob --data-dir DIR/data.test");
        succeed("user revoke bob --data-dir DIR/data.test");
        succeed("cluster-key DIR/data.test/cluster.key");
        succeed("cluster-key DIR/data/cluster.key");

        assertThat(restore()).contains("data.staging is not used", "data.test is not used", "It revokes bob");
        assertThat(users()).containsPattern("bob .*active");
    }

    @Test
    void logThatOthersMayWriteRevokesNobody() throws IOException {
        succeed("user revoke bob --data-dir DIR/data");
        setAside("data.old");
        Files.setPosixFilePermissions(directory.resolve("data.old"), PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(restore()).contains("other users may write to");
        assertThat(users()).containsPattern("bob .*active");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data.old", "data.old/data", "data.old/data/audit.log"})
    void logOfAnotherUserRevokesNobody(String planted) throws IOException {
        assumeTrue(HostUser.id() == 0, "only root can give files away");
        succeed("user revoke bob --data-dir DIR/data");
        setAside("data.old/data");
        Files.setAttribute(directory.resolve(planted), "unix:uid", 65534);

        assertThat(restore()).contains("belongs to another user");
        assertThat(users()).containsPattern("bob .*active");
    }

    private void setAside(String name) throws IOException {
        Path moved = Files.move(directory.resolve("data"), directory.resolve("moving"));
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        Files.createDirectory(directory.resolve("data"), ownerOnly);
        Files.createDirectories(directory.resolve(name).resolveSibling(".").normalize(), ownerOnly);
        Files.move(moved, directory.resolve(name));
    }

    private void append(String file, String text) throws IOException {
        Path log = directory.resolve(file);
        Files.writeString(log, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-------"));
    }

    /** Returns a line as each node of a cluster of 0.7.0 writes it, whichever was asked. */
    private static String changed(String what, String endpoint) {
        return "{\"time\":\"2026-11-21T08:50:00.000Z\",\"node\":\"a\",\"kind\":\"changed\",\"what\":\"" + what
                + "\",\"endpoint\":\"" + endpoint + "\",\"source\":\"users\",\"revision\":7}\n";
    }

    private String asked(String what, String endpoint, String more, String answer) {
        return "{\"time\":\"2026-11-21T08:50:00.000Z\",\"node\":\"a\",\"kind\":\"asked\",\"by\":\"" + bob
                + "\",\"proof\":\"signature\",\"from\":\"127.0.0.1\",\"what\":\"" + what + "\",\"endpoint\":\""
                + endpoint + "\"" + more + ",\"answer\":\"" + answer + "\"}\n";
    }

    private String restore() {
        return succeed("snapshot import DIR/backup --data-dir DIR/data").err();
    }

    private String users() {
        return succeed("user list --data-dir DIR/data").out();
    }

    private CommandRun succeed(String command) {
        CommandRun run = CommandRun.of(command.replace("DIR/", directory + "/"));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }
}
