package io.unibus.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableWidthTest {
    @Test
    void longIdsAreNamedByTheirEnds() {
        assertThat(TableWidth.shortened("UABCDEFGHIJKLMNOPQRSTUVWXYZ")).isEqualTo("UABC…WXYZ");
        assertThat(TableWidth.shortened("team.chat")).isEqualTo("team.chat");
    }

    @ParameterizedTest
    @CsvSource({
        "-PT5S, 0s ago",
        "PT0S, 0s ago",
        "PT119S, 119s ago",
        "PT2M, 2m ago",
        "PT119M, 119m ago",
        "PT47H59M, 47h ago",
        "PT48H, 2d ago",
        "P400D, 400d ago"
    })
    void agesAreInTheirLargestUnit(Duration age, String text) {
        assertThat(TableWidth.age(age)).isEqualTo(text);
    }

    @Test
    void tableThatIsTooWideHasItsWidestCellsShortened() {
        StringWriter out = new StringWriter();
        TextTable table = new TextTable("ENDPOINT", "HANDLE", "ROLE");
        table.row("UABC…WXYZ", "deploy-coordinator.europe.production", "member");
        table.row("UDEF…TUVW", "bob", "admin");
        table.print(new PrintWriter(out, true), 36);
        assertThat(out.toString().lines())
                .containsExactly(
                        "ENDPOINT   HANDLE             ROLE",
                        "UABC…WXYZ  deploy-c…oduction  member",
                        "UDEF…TUVW  bob                admin");
    }

    @Test
    void charactersThatAreTwoColumnsWideCountTwice() {
        StringWriter out = new StringWriter();
        TextTable table = new TextTable("HANDLE", "ROLE");
        table.row("翻訳ボット", "member");
        table.row("re\u0301sume\u0301", "admin");
        table.print(new PrintWriter(out, true));
        assertThat(out.toString().lines())
                .containsExactly("HANDLE      ROLE", "翻訳ボット  member", "re\u0301sume\u0301      admin");
        assertThat(DisplayWidth.shortened("翻訳ボット", 7)).isEqualTo("翻…ット");
    }

    @Test
    void oneRowMayBePrintedVertically() {
        StringWriter out = new StringWriter();
        TextTable table = new TextTable("ENDPOINT", "ROLE");
        table.row("UABC", "owner");
        table.printVertically(new PrintWriter(out, true));
        assertThat(out.toString().lines()).containsExactly("ENDPOINT  UABC", "ROLE      owner");
    }
}
