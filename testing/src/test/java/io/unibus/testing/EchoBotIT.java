package io.unibus.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.unibus.client.BusRoom;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the Java examples of the manual. */
final class EchoBotIT {
    @RegisterExtension
    final TestBus bus = new TestBus();

    @Test
    void echoes() {
        List<BusRoom> room = bus.room("team.chat", "alice", "bot");
        room.get(1).serve("echo", Bot::echo);
        CallRequest request = CallRequest.to("echo").text("hi").waitForWorker(true);
        assertEquals("hi", room.get(0).request(request).text());
    }

    @Test
    void echoesWithoutANode() throws Exception {
        assertEquals("hi", new FakeCall("hi").run(Bot::echo).text());
    }

    @Test
    void publishesAfterApproval() throws Exception {
        FakeJob job = new FakeJob("tides").signal("approve", "yes");
        job.childHandler("read", child -> child.reply("All about " + child.text()));
        assertEquals("All about tides", job.run(Bot::publish).text());
    }

    static void signUp(JobQueue jobs, String address) {
        jobs.submit(JobRequest.to("mail").text(address).key("welcome-" + address));
    }

    @Test
    void welcomesEachCustomerOnce() throws Exception {
        FakeQueue jobs = new FakeQueue();
        List<String> mails = new ArrayList<>();
        jobs.work("mail", job -> mails.add(job.text()));

        signUp(jobs, "ada@example.com");
        signUp(jobs, "ada@example.com");
        assertEquals(1, jobs.submitted().size());

        jobs.drain();
        assertEquals(List.of("ada@example.com"), mails);
    }

    @Test
    void manualShowsOnlyThisCode() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/unibus/testing/EchoBotIT.java"))
                .indent(-4);
        String page = Files.readString(Path.of("../docs/guides/testing.md"));

        assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(page).results())
                .isNotEmpty()
                .allSatisfy(block -> assertThat(source).contains(block.group(1)));
    }

    private static final class Bot {
        static void echo(IncomingCall call) {
            call.reply(call.text());
        }

        static void publish(IncomingJob job) {
            ChildJob page = job.spawn("page", JobRequest.to("read").text(job.text()));
            String text = job.join(List.of(page)).get(0).text();
            job.reply(job.waitForSignal("approve").text().equals("yes") ? text : "declined");
        }
    }
}
