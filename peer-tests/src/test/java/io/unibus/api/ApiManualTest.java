package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ApiList;
import io.unibus.client.ApiManual;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which lines of an API the user docs show. */
final class ApiManualTest {
    private static final String JAVA = """
            io.unibus.client.Room
              new is a class
              new extends client.Base
              new new(String)
              new client.Job submit(String)
              new client.Chain verify()
            io.unibus.client.Job
              new is a class
              new String id()
              new int maxAge()
            io.unibus.client.Chain
              new is a class
              new String id()
            io.unibus.client.Base
              new is a class
            """;

    @Test
    void memberCountsIfItsTypeIsShownOrReached() {
        assertThat(shown(JAVA, "```java\nRoom room = open();\nroom.submit(text).id();\n```\n"))
                .containsExactly(
                        "Job: String id()", "Job: is a class", "Room: client.Job submit(String)", "Room: is a class");
    }

    @Test
    void commandsAndOtherLanguagesShowNothing() {
        assertThat(shown(JAVA, "Run `unibus verify` for a `Room`.\n```python\nroom.submit(text)\n```\n"))
                .containsExactly("Room: is a class");
    }

    @Test
    void inlineCodeShowsAMemberInTheSpellingOfEachLanguage() {
        assertThat(shown(JAVA, "A `Job` has a `max_age`.")).containsExactly("Job: int maxAge()", "Job: is a class");
    }

    @Test
    void constructorAndSupertypeCountWhereProgramsUseThem() {
        assertThat(shown(JAVA, "`new Room(name)` is a `Base`."))
                .contains("Room: new(String)", "Room: extends client.Base");
    }

    @Test
    void keywordArgumentCountsOnlyByItsName() {
        String python = """
                unibus.Room.work
                  new takes service at 1: str
                  new takes concurrency: int
                  new takes window: int
                  new default window = 8
                unibus.Room.rekey
                  new returns None
                """;

        assertThat(shown(python, "Call `work(name, concurrency=2)` on a `Room`."))
                .containsExactly("work: takes concurrency: int", "work: takes service at 1: str");
    }

    private static List<String> shown(String list, String page) {
        SortedMap<String, SortedSet<String>> api = new TreeMap<>();
        ApiList.parse(list).versions().forEach((name, lines) -> api.put(name, new TreeSet<>(lines.keySet())));
        return ApiManual.parse(page, "java", "").shownOf(api).entrySet().stream()
                .flatMap(type ->
                        type.getValue().stream().map(line -> type.getKey().replaceAll(".*\\.", "") + ": " + line))
                .toList();
    }
}
