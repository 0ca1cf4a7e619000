package io.unibus.node.config;

import io.unibus.cli.value.GivenPath;
import io.unibus.protocol.internal.text.SettingEntry;
import io.unibus.protocol.internal.text.SettingLines;
import io.unibus.protocol.internal.text.UnclearTextException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The given value of each option, and its source. Flags override environment variables, which override the
 * configuration file.
 */
public final class OptionValues {
    private static final String PREFIX = "UNIBUS_";
    private static final int MAX_FILE_BYTES = 1 << 20;

    /** Other text is not repeated in a message: it may be a secret in the wrong file. */
    private static final Pattern LIKE_A_KEY = Pattern.compile("[\\w.-]{1,30}");

    /** The variables with the prefix that are not options of a node. */
    private static final Set<String> OTHER_VARIABLES = Set.of(
            "UNIBUS_NATS_DEBUG",
            "UNIBUS_URL",
            "UNIBUS_IDENTITY",
            "UNIBUS_PROFILE",
            "UNIBUS_PROFILE_SECRET",
            "UNIBUS_STATE",
            "UNIBUS_GATEWAY",
            "UNIBUS_CA",
            "UNIBUS_TRANSPORT",
            "UNIBUS_JAVA_OPTS",
            "UNIBUS_JAR",
            "UNIBUS_CLUSTER_DIR");

    /**
     * Matches the variables, without the prefix, that Kubernetes sets in each pod for a Service whose name begins with
     * {@code unibus}.
     */
    private static final Pattern SERVICE_VARIABLE = Pattern.compile(
            "(\\w+_)?(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)");

    private static final Pattern SERVICE_VALUE = Pattern.compile("(tcp|udp|sctp)(://\\S+)?|[0-9a-fA-F.:]+|None");

    private final Map<NodeOption, Given> values = new EnumMap<>(NodeOption.class);
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> ofServices = new ArrayList<>();
    private final Map<String, String> environment;
    private boolean problemOnCommandLine;

    private OptionValues(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * The text given for an option.
     *
     * @param source the source as text for operators: {@code --http}, {@code UNIBUS_HTTP}, or the file and key
     */
    record Given(String text, String source, boolean onCommandLine) {}

    /**
     * Collects the values from flags, environment variables and the configuration file. {@link NodeConfigLoader#load}
     * reports the problems.
     */
    public static OptionValues resolve(Map<NodeOption, String> flags, Map<String, String> environment) {
        OptionValues values = new OptionValues(environment);
        values.addFlags(flags);
        values.addEnvironment();
        values.addFile();
        return values;
    }

    Optional<Given> get(NodeOption option) {
        return Optional.ofNullable(values.get(option));
    }

    /** Returns the text given for an option, unchecked. */
    public Optional<String> text(NodeOption option) {
        return get(option).map(Given::text);
    }

    Optional<String> environment(String variable) {
        return Optional.ofNullable(environment.get(variable));
    }

    /** Returns the problems of the sources themselves: unknown names, an unreadable file. */
    List<String> problems() {
        return problems;
    }

    /** Returns the environment variables that were ignored because Kubernetes set them for a Service. */
    public List<String> ofServices() {
        return List.copyOf(ofServices);
    }

    /** Returns a sentence for each path that is taken literally, although it seems to be meant otherwise. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    boolean isProblemOnCommandLine() {
        return problemOnCommandLine;
    }

    private void add(NodeOption option, Given given) {
        if (given.text().isBlank()) { // as a path it would mean the working directory
            problems.add(given.source() + ": it is empty; leave it out for the default");
            problemOnCommandLine |= given.onCommandLine();
        } else {
            values.putIfAbsent(option, new Given(option.spell(given.text()), given.source(), given.onCommandLine()));
        }
    }

    private void addArgument(NodeOption option, Given given) {
        if (!option.isPath() || values.containsKey(option)) {
            add(option, given);
            return;
        }
        String path = use(GivenPath.ofArgument(given.text(), environment), given.source());
        add(option, new Given(path, given.source(), given.onCommandLine()));
    }

    private String use(GivenPath path, String source) {
        path.warning().ifPresent(warning -> warnings.add(source + ": " + warning));
        return path.text();
    }

    private void addFlags(Map<NodeOption, String> flags) {
        flags.forEach((option, text) -> addArgument(option, new Given(text, option.flag(), true)));
    }

    private void addEnvironment() {
        for (String variable : new TreeSet<>(environment.keySet())) {
            if (!variable.startsWith(PREFIX) || OTHER_VARIABLES.contains(variable)) {
                continue;
            }
            if (isServiceVariable(variable)) {
                ofServices.add(variable);
                continue;
            }
            NodeOption.ofVariable(variable)
                    .ifPresentOrElse(
                            option -> addArgument(
                                    option, new Given(environment.getOrDefault(variable, ""), variable, false)),
                            () -> problems.add("unknown environment variable " + variable
                                    + SpellingSuggestion.forWord(PREFIX, variable, names(NodeOption::variable))));
        }
    }

    private boolean isServiceVariable(String variable) {
        return SERVICE_VARIABLE.matcher(variable.substring(PREFIX.length())).matches()
                && SERVICE_VALUE.matcher(environment.getOrDefault(variable, "")).matches();
    }

    private void addFile() {
        @Nullable Given config = values.get(NodeOption.CONFIG);
        if (config == null) {
            return;
        }
        try {
            settingsIn(Path.of(config.text())).forEach(setting -> addSetting(config.text(), setting));
        } catch (NoSuchFileException e) {
            problems.add(config.source() + ": there is no file " + config.text());
        } catch (UnclearTextException e) {
            problems.add(config.text() + ": " + e.getMessage());
        } catch (IOException | IllegalArgumentException e) {
            problems.add(config.source() + ": " + config.text() + " cannot be read: " + e.getMessage());
        }
    }

    /** Returns whether a configuration file has more than comments. */
    public static boolean hasSettings(Path file) throws IOException {
        try {
            return !settingsIn(file).isEmpty();
        } catch (UnclearTextException e) {
            return true;
        }
    }

    private static Collection<SettingEntry> settingsIn(Path file) throws IOException {
        return SettingLines.parse(TextFile.read(file, MAX_FILE_BYTES)).values();
    }

    private void addSetting(String file, SettingEntry setting) {
        String key = setting.key();
        String place = file + ": line " + setting.line();
        Optional<NodeOption> option = NodeOption.ofKey(key).filter(known -> known != NodeOption.CONFIG);
        if (option.isEmpty()) {
            problems.add(
                    LIKE_A_KEY.matcher(key).matches()
                            ? file + ": unknown option " + key + SpellingSuggestion.forWord(key, names(NodeOption::key))
                            : place + ": it is neither option=value nor a comment, which begins with #");
        } else if (!values.containsKey(option.get())) {
            try {
                String text = option.get().isPath()
                        ? use(GivenPath.ofSetting(setting, environment), place + ": " + key)
                        : setting.value();
                add(option.get(), new Given(text, file + ": " + key, false));
            } catch (UnclearTextException e) {
                problems.add(place + ": " + key + ": " + e.reason());
            } catch (IllegalArgumentException e) {
                problems.add(place + ": " + key + ": " + e.getMessage());
            }
        }
    }

    private static List<String> names(java.util.function.Function<NodeOption, String> name) {
        return Arrays.stream(NodeOption.values()).map(name).toList();
    }
}
