package io.unibus.node.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import org.junit.jupiter.api.Test;

class StreamsLayersTest {
    private static final JavaClasses STREAMS = MainClasses.of("io.unibus.streams");

    @Test
    void onlyTheClientKnowsTheApiOfJetStream() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.unibus.streams.jetstream")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io[.]nats[.]client[.](support[.]Json.*|JetStream.*|api[.]StreamInfo)"
                        + "|io[.]unibus[.]store[.]nats[.](ApiAnswer|ApiSubjects|ServerJson)")
                .because("whose answer counts is decided in one place, and jnats calls its JSON internal")
                .check(STREAMS);
    }

    @Test
    void packagesUseOnlyThePackagesBelowThem() {
        forbid("(jetstream|keeper)", "(history|file)..")
                .because("they serve every kind of stream")
                .check(STREAMS);
        forbid("history..", "file").because("a queue only names its files").check(STREAMS);
        forbid("history.stream", "history.(queue|shared|transfer)")
                .because("it describes the streams on which those work")
                .check(STREAMS);
        forbid("history.transfer", "(history|keeper)")
                .because("an export also runs beside a stopped node")
                .check(STREAMS);
    }

    @Test
    void filesNeedNoStreamsOfHistories() {
        noClasses()
                .that()
                .resideInAPackage("io.unibus.streams.file")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*[.](JetStreamHistory|HistoryStreams)")
                .because("a room without a history has files too")
                .check(STREAMS);
    }

    private static ArchRule forbid(String user, String used) {
        return noClasses()
                .that()
                .resideInAPackage("io.unibus.streams." + user)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.unibus.streams." + used);
    }
}
