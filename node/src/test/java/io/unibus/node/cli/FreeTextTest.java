package io.unibus.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.PositionalParamSpec;

final class FreeTextTest {
    private final StringWriter warnings = new StringWriter();

    @ParameterizedTest
    @ValueSource(strings = {"send r", "call r s", "job answer r j", "job submit r s", "value put r n", "job fail"})
    void commonFlagsBetweenWordsAreText(String command) {
        assertThat(textOf(command + " run pytest -v again, df -h --help too"))
                .isEqualTo("run pytest -v again, df -h --help too");
        assertThat(warnings.toString()).isEmpty();
    }

    @Test
    void optionsMayStandBeforeAndAfterTheText() {
        assertThat(textOf("job answer --comment c r j -v go on --question 123456"))
                .isEqualTo("go on");
        assertThat(textOf("send r -- use df -h")).isEqualTo("use df -h");
        assertThat(textOf("send r -h")).isEmpty();
        assertThat(warnings.toString()).isEmpty();
    }

    @Test
    void doubtfulOptionKeepsItsMeaningWithAWarning() {
        assertThat(textOf("job answer r j run --comment c pytest -v")).isEqualTo("run pytest");
        assertThat(warnings.toString()).contains("-v is taken as an option", "--comment is taken as an option");
    }

    @ParameterizedTest
    @ValueSource(strings = {"use df -h", "use df -hT now", "try git --help", "ls -l -h now", "-hello"})
    void textNeverEndsAsHelp(String text) {
        assertThatThrownBy(() -> textOf("send r " + text)).isInstanceOf(CommandLine.ParameterException.class);
    }

    private String textOf(String line) {
        String[] args = line.split(" ", -1);
        List<CommandLine> commands = RootCommand.commandLineFor(args)
                .setErr(new PrintWriter(warnings))
                .parseArgs(args)
                .asCommandLineList();
        List<PositionalParamSpec> parameters =
                commands.get(commands.size() - 1).getCommandSpec().positionalParameters();
        return String.join(" ", parameters.get(parameters.size() - 1).originalStringValues());
    }
}
