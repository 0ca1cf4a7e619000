package io.unibus.node.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/** Keeps the words of an unquoted TEXT from being taken for options unnoticed. Options may still follow the text. */
final class TextPreprocessor implements IParameterPreprocessor {
    private static final String ADVICE = "if it belongs to TEXT, put -- before the text";

    /** These do not change what a command does, so between two words they are words too. */
    private static final Set<String> COMMON_FLAGS = Set.of("-v", "--verbose", "-h", "--help");

    private final int textIndex;

    private TextPreprocessor(int textIndex) {
        this.textIndex = textIndex;
    }

    /** Adds one to each command that joins its last arguments to a TEXT. */
    static void addTo(CommandLine command) {
        textOf(command)
                .ifPresent(text -> command.getCommandSpec()
                        .preprocessor(new TextPreprocessor(text.index().min())));
        command.getSubcommands().values().forEach(TextPreprocessor::addTo);
    }

    /** Returns the clause that ends a message about an unknown option; empty if the command has no TEXT. */
    static String adviceFor(CommandLine command) {
        return textOf(command).isPresent() ? "; " + ADVICE : "";
    }

    private static Optional<PositionalParamSpec> textOf(CommandLine command) {
        return command.getCommandSpec().positionalParameters().stream()
                .filter(text -> text.paramLabel().equals("TEXT") && text.isMultiValue())
                .findFirst();
    }

    @Override
    @SuppressWarnings("JdkObsolete") // picocli's type
    public boolean preprocess(Stack<String> stack, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
        List<String> args = new ArrayList<>(stack);
        Collections.reverse(args);
        List<Integer> words = positionsOfWords(args, command);
        for (int i = words.size() - 1; i >= 0; i--) {
            int word = words.get(i);
            if (i == words.size() - 1) {
                checkEnd(args.subList(word + 1, args.size()), command.commandLine());
            } else {
                joinFlags(args.subList(word, words.get(i + 1)), command);
            }
        }
        Collections.reverse(args);
        stack.clear();
        stack.addAll(args);
        return false;
    }

    /** Returns where the words of TEXT stand, up to a {@code --}. */
    private List<Integer> positionsOfWords(List<String> args, CommandSpec command) {
        List<Integer> positions = new ArrayList<>();
        int next = 0;
        while (next < args.size() && !args.get(next).equals("--")) {
            String arg = args.get(next);
            OptionSpec option = command.optionsMap().get(arg);
            if (!arg.matches("(?s)--?[a-zA-Z].*")) {
                positions.add(next);
            } else if (option == null && positions.size() >= textIndex && arg.matches("(?s)-v?h.*")) {
                // picocli would find -h in it, and report nothing else.
                throw new CommandLine.UnmatchedArgumentException(command.commandLine(), List.of(arg));
            }
            next += 1 + (option == null ? 0 : option.arity().min());
        }
        return positions.stream().skip(textIndex).toList();
    }

    /** Makes one argument of a word and the common flags between it and the next word. */
    private static void joinFlags(List<String> wordAndOptions, CommandSpec command) {
        List<String> options = wordAndOptions.subList(1, wordAndOptions.size());
        if (COMMON_FLAGS.containsAll(options)) {
            wordAndOptions.set(0, String.join(" ", wordAndOptions));
            options.clear();
        } else {
            refuseHelp(options, command.commandLine());
            warn(options.get(0).split("=", 2)[0], command.commandLine());
        }
    }

    private static void checkEnd(List<String> rest, CommandLine command) {
        refuseHelp(rest.stream().takeWhile(arg -> !arg.equals("--")).toList(), command);
        if (rest.indexOf("-v") == 0) {
            warn("-v", command);
        }
    }

    /** Refuses to guess: help would look like success to a script, and a message cannot be taken back. */
    private static void refuseHelp(List<String> options, CommandLine command) {
        for (String help : List.of("-h", "--help")) {
            if (options.contains(help)) {
                throw new ParameterException(command, "nothing was done, since " + help + " asks for help; " + ADVICE);
            }
        }
    }

    private static void warn(String option, CommandLine command) {
        if (command.getCommandSpec().optionsMap().containsKey(option)) {
            command.getErr().println("unibus: " + option + " is taken as an option; " + ADVICE);
        }
    }
}
