package io.unibus.node.backup;

import io.unibus.node.config.BackupConfig;
import io.unibus.protocol.JsonWriter;
import java.time.Duration;
import java.util.Optional;

/**
 * The state of a node's backups at one moment.
 *
 * @param age the time since the last good backup began; empty if there is none
 * @param problem why the last attempt failed; empty if it succeeded
 */
public record BackupState(BackupConfig config, Optional<Duration> age, Optional<String> problem) {
    public void writeFields(boolean withNames, JsonWriter json) {
        json.field("directory", config.directory().toString());
        json.field("every_seconds", config.every().toSeconds());
        age.ifPresent(known -> json.field("age_seconds", known.toSeconds()));
        problem.ifPresent(text -> json.field("problem", withNames ? text : "the reason is withheld"));
    }
}
