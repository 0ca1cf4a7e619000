package io.unibus.cli.room;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Subject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SubjectPatternTest {
    @ParameterizedTest
    @CsvSource({
        "*,a.b,true",
        "team.*,team.hr.pay,true",
        "team.*,team,false",
        "team.*,teams.a,false",
        "*.log,a.log,true",
        "*.log,a.logs,false",
        "a*a,a,false",
        "a*b*b,ab,false",
        "a**b*c,abc,true",
        "a[*,ab,false"
    })
    void starStandsForAnyText(String pattern, String subject, boolean matches) {
        assertThat(new SubjectPattern(pattern).matches(new Subject(subject))).isEqualTo(matches);
    }
}
