package io.unibus.cli.sharedvalue;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.ProblemException;
import java.util.OptionalLong;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The option {@code --if-version}, which makes a write a compare-and-set. */
final class VersionOption {
    @Option(
            names = "--if-version",
            paramLabel = "N",
            converter = ToVersion.class,
            description =
                    "Change nothing unless the value has this version, and exit with 75 then. 0 stands for no value.")
    private OptionalLong version = OptionalLong.empty();

    /** Runs a write with the expected version. */
    <T> T apply(Function<OptionalLong, T> write) {
        try {
            return write.apply(version);
        } catch (ProblemException e) {
            if (!e.hasCode("value-changed")) {
                throw e;
            }
            throw new FatalException(ExitCode.TRY_AGAIN, PrintableText.of(e.detail()) + " (" + e.code() + ")", e);
        }
    }

    static final class ToVersion implements CommandLine.ITypeConverter<OptionalLong> {
        @Override
        public OptionalLong convert(String text) {
            if (!text.matches("\\d{1,18}")) {
                throw new CommandLine.TypeConversionException(
                        "it must be a version from `unibus value get --json`, or 0, not '" + text + "'");
            }
            return OptionalLong.of(Long.parseLong(text));
        }
    }
}
