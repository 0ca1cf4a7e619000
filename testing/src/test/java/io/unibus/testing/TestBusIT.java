package io.unibus.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Profile;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.CallReply;
import io.unibus.client.job.JobHandle;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

final class TestBusIT {
    @RegisterExtension
    final TestBus bus = new TestBus();

    @Test
    void queueRunsJobsWithSteps() {
        try (TestBus own = new TestBus()) {
            List<BusRoom> queue = own.queue("team.jobs", "alice", "bot");
            queue.get(1).jobs().work("echo", job -> job.reply(job.step("copy", job::text)));

            assertThat(queue.get(0)
                            .jobs()
                            .submit("echo", "hi")
                            .await(HangLimit.DURATION)
                            .text())
                    .isEqualTo("hi");
        }
    }

    @Test
    void servicesAndJobsOutliveARestart() {
        List<BusRoom> room = bus.queue("team", "alice", "bot");
        room.get(1).serve("echo", call -> call.reply(call.text()));
        JobHandle waiting = room.get(0).jobs().submit("build", "a");

        bus.restart();

        assertThat(room.get(0).request("echo", "hi").text()).isEqualTo("hi");
        room.get(1).jobs().work("build", job -> job.reply(job.text()));
        assertThat(waiting.await(HangLimit.DURATION).text()).isEqualTo("a");
    }

    @Test
    void nextTestHasTheSameNodeWithNewUsersAndNoRooms() {
        bus.room("team", "alice", "bob");
        Profile first = bus.profile("alice");
        bus.connect("admin")
                .controlPlane()
                .revokeUser(bus.profile("bob").identity().endpoint());

        bus.close();

        assertThat(bus.profile("alice").urls()).isEqualTo(first.urls());
        assertThat(bus.profile("alice").identity().endpoint())
                .isNotEqualTo(first.identity().endpoint());
        assertThat(bus.connect("admin").controlPlane().rooms()).isEmpty();
    }

    @Test
    void nodeRefusesBadNamesAndStrangers() {
        assertThatThrownBy(() -> bus.profile("a\nuser b")).hasMessageContaining("letters, digits");

        ControlPlaneClient stranger =
                ControlPlaneClient.of(bus.profile("zoë").urls().get(0), Identity.generate(new SecureRandom()));
        assertThatThrownBy(() -> stranger.roomsOf(stranger.caller())).isInstanceOf(ProblemException.class);
    }

    @Test
    void fakeCallRepliesLikeARealOne() throws Exception {
        List<BusRoom> room = bus.room("team", "alice", "bot");
        List<CallHandler> handlers = List.of(
                call -> call.input().transferTo(call.output()),
                call -> call.reply(call.text() + call.text() + call.caller().name()),
                call -> {
                    call.output().write('a');
                    call.send("b");
                },
                call -> {});
        for (int i = 0; i < handlers.size(); i++) {
            room.get(1).serve("s" + i, handlers.get(i));
            CallReply real = room.get(0).request("s" + i, "hi");
            CallPart fake = new FakeCall("hi").run(handlers.get(i));

            assertThat(fake.type() + " " + fake.text()).isEqualTo(real.type() + " " + real.text());
        }
    }

    @Test
    void killedTestLeavesNoProcessAndNoFile(@TempDir Path temporary) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process test = new ProcessBuilder(
                        java,
                        "-XX:-UsePerfData",
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Waiting.class.getName())
                .start();
        List<ProcessHandle> started;
        try {
            assertThat(test.inputReader(UTF_8).readLine()).startsWith(temporary.toString());
            started = test.descendants().toList();
        } finally {
            test.destroyForcibly();
        }

        assertThat(started).isNotEmpty();
        while (started.stream().anyMatch(process -> process.info().command().isPresent())) { // a zombie has none
            Thread.sleep(10);
        }
        assertThat(temporary).isEmptyDirectory();
    }

    static final class Waiting {
        public static void main(String[] args) throws IOException {
            System.out.println(new TestBus().profile("alice").file());
            System.in.readAllBytes();
        }
    }
}
