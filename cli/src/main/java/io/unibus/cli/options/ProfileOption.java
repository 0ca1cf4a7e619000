package io.unibus.cli.options;

import io.unibus.client.Profile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --profile}. */
public final class ProfileOption {
    @Option(
            names = "--profile",
            paramLabel = "NAME|FILE",
            converter = ToFile.class,
            description = "The profile, as `unibus join` saves it: a name, or a path with a / or a dot. Default:"
                    + " UNIBUS_PROFILE.")
    private @Nullable Path given;

    /** Returns the file of the named profile, or else of the default one. It need not exist. */
    public Path file() {
        return given == null ? Profile.locate() : given;
    }

    /** Returns whether the option or UNIBUS_PROFILE names a profile. */
    public boolean isNamed() {
        return isGiven() || !System.getenv().getOrDefault("UNIBUS_PROFILE", "").isEmpty();
    }

    /** Returns whether the option is on the command line. */
    public boolean isGiven() {
        return given != null;
    }

    /** Refuses an empty name, as a script gives it for an unset variable: it must not mean the default profile. */
    public static final class ToFile implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            if (text.isBlank()) {
                throw new TypeConversionException("it is empty: name a profile or its file");
            }
            return Profile.locate(text);
        }
    }
}
