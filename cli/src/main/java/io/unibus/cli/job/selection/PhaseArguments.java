package io.unibus.cli.job.selection;

import io.unibus.cli.value.StateArgument;
import io.unibus.client.job.JobPhase;
import io.unibus.gateway.view.JsonViews;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.stream.Stream;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/** Reads {@code --state failed} as {@code --phase failed}. With any other value, {@code --state} names the state directory. */
public final class PhaseArguments implements IParameterPreprocessor, ITypeConverter<JobPhase> {
    public static final String NAMES = "waiting, delayed, running, failed, done or cancelled";

    @Override
    public JobPhase convert(String text) {
        return phase(text.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new TypeConversionException("it must be " + NAMES + ", not '" + text + "'"));
    }

    @Override
    public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec none, Map<String, Object> info) {
        for (int i = args.size() - 1; i >= 0 && !args.get(i).equals("--"); i--) { // the first argument is on top
            String[] option = args.get(i).split("=", 2);
            String value = option.length == 2 ? option[1] : i > 0 ? args.get(i - 1) : "";
            if (option[0].equals("--state") && listsPhases(value)) {
                args.set(i, args.get(i).replace("--state", "--phase"));
            }
        }
        return false;
    }

    private static boolean listsPhases(String value) {
        return Stream.of(value.split(",", -1)).allMatch(word -> phase(word).isPresent())
                && !new StateArgument(value).isStateDirectory();
    }

    private static Optional<JobPhase> phase(String word) {
        return Stream.of(JobPhase.values())
                .filter(phase -> JsonViews.word(phase).equals(word.strip()))
                .findAny();
    }
}
