package io.unibus.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies the sources of this tree into a git repository of their own, as a user would clone them, also what is not committed. */
public final class SourceCopy {
    private SourceCopy() {}

    public static Path into(Path directory, SdkTools tools) throws IOException {
        Files.createDirectories(directory);
        tools.run(Unibus.root(), "bash", "-ec", """
                git ls-files -z --cached --others --exclude-standard | tar --null --ignore-failed-read -cT - | tar -xC "$0"
                cd "$0" && git init -q && git add --all
                git -c user.name=test -c user.email=test@example.org commit -qm Sources
                """, directory.toString());
        return directory;
    }
}
