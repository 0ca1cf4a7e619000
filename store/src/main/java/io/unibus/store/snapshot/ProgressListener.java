package io.unibus.store.snapshot;

/** Receives the progress of a long operation. It is called often, by one thread at a time. */
@FunctionalInterface
public interface ProgressListener {
    ProgressListener NONE = (step, done, total) -> {};

    /** The steps of an export, an import or a migration. */
    enum Step {
        CHECK_SOURCE("checking the source"),
        BACK_UP("backing up"),
        READ_TARGET("reading the target"),
        COMPARE("comparing"),
        WRITE("writing"),
        VERIFY("verifying"),
        CHECK_HISTORIES("checking histories"),
        WRITE_HISTORIES("writing histories"),
        VERIFY_HISTORIES("verifying histories"),
        CHECK_FILES("checking chunks of files"),
        WRITE_FILES("writing chunks of files"),
        /** Counts bytes instead of records. */
        CHECK_DISK("checking the disk");

        private final String description;

        Step(String description) {
            this.description = description;
        }

        @Override
        public String toString() {
            return description;
        }
    }

    /**
     * Reports progress.
     *
     * @param done the number of records done so far
     * @param total the number of records in this step; zero if unknown
     */
    void at(Step step, long done, long total);
}
