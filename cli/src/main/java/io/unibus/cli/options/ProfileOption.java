package io.unibus.cli.options;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.Profile;
import io.unibus.client.internal.host.TypedPath;
import java.nio.file.Files;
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
                    + " UNIBUS_PROFILE, or the one in UNIBUS_PROFILE_SECRET.")
    private @Nullable Path given;

    private @Nullable Profile loaded;

    /** Reads the chosen profile. A pipe is read only once. */
    public Profile load() {
        if (loaded == null || Files.isRegularFile(file())) {
            loaded = given == null ? Profile.load() : Profile.load(given);
        }
        return loaded;
    }

    /** Returns the file of the named profile, or else of the default one. It need not exist. */
    public Path file() {
        String variable = System.getenv().getOrDefault("UNIBUS_PROFILE", "");
        if (given == null && TypedPath.isMissingDirectory(variable) && !Files.exists(Profile.locate())) {
            throw new FatalException(ExitCode.CONFIGURATION, "UNIBUS_PROFILE: " + TypedPath.explainSlash(variable));
        }
        return given == null ? Profile.locate() : given;
    }

    /** Returns whether the option or a variable chooses a profile. */
    public boolean isNamed() {
        return isGiven() || isSet("UNIBUS_PROFILE") || isSet(Profile.SECRET_VARIABLE);
    }

    /** Returns whether commands without this option use the profile in UNIBUS_PROFILE_SECRET. */
    public static boolean isSecretUsed() {
        return !isSet("UNIBUS_PROFILE") && isSet(Profile.SECRET_VARIABLE);
    }

    private static boolean isSet(String variable) {
        return !System.getenv().getOrDefault(variable, "").isEmpty();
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
            if (TypedPath.isMissingDirectory(text)) {
                throw new TypeConversionException(TypedPath.explainSlash(text));
            }
            return Profile.locate(text);
        }
    }
}
