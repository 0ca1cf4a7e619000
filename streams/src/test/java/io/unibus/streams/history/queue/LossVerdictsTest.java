package io.unibus.streams.history.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.streams.history.ToldDamage;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LossVerdictsTest {
    private static final RoomId ROOM = new RoomId("q");

    private final QueueStream inCluster = (QueueStream) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {QueueStream.class}, (proxy, method, arguments) -> true);
    private final ToldDamage damage = new ToldDamage();
    private long nanos;
    private final LossVerdicts verdicts = new LossVerdicts(damage, () -> nanos);

    private void assertOutage() {
        assertThatThrownBy(() -> verdicts.confirmLoss(ROOM, inCluster)).isInstanceOf(StreamUnavailableException.class);
    }

    private void assertLoss() {
        assertThatCode(() -> verdicts.confirmLoss(ROOM, inCluster)).doesNotThrowAnyException();
    }

    @Test
    void lackInAClusterIsAnOutageUntilTheNodesHaveHadTimeToCheck() {
        assertOutage();
        assertThat(damage.suspected).hasSize(2);

        nanos += LossVerdicts.CHECK_TIME.toNanos();
        assertLoss();

        nanos += Duration.ofHours(1).toNanos();
        assertOutage();
    }

    @Test
    void lackIsAnOutageForAsLongAsAReplicaIsWhole() {
        damage.nodes.add("n2");
        assertOutage();
        nanos += LossVerdicts.CHECK_TIME.toNanos();
        assertOutage();

        damage.lose(BusSubjects.historyStream(ROOM), 1, 1);
        damage.lose(StreamNames.ofQueue(ROOM), 1, 1);
        assertLoss();
    }
}
