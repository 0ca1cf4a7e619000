package io.unibus.ordinary;

import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.SignalWait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The Java worker of {@link LargeStepWorkersIT}, which also runs with the jar of a release. */
final class LargeStepWorker {
    private LargeStepWorker() {}

    public static void main(String[] arguments) throws IOException {
        try (UnibusClient client = UnibusClient.builder().stateless().connect()) {
            client.room(arguments[0])
                    .jobs()
                    .work(ServiceOffer.named("pages").concurrency(8), job -> handle(job, arguments[1]));
            System.in.readAllBytes();
        }
    }

    private static void handle(IncomingJob job, String letter) throws Exception {
        List<String> outcomes = new ArrayList<>();
        for (String size : job.text().split(" ", -1)) {
            String value = job.step("page " + outcomes.size(), () -> letter.repeat(Integer.parseInt(size)));
            outcomes.add(value.substring(value.length() - 1) + value.length());
        }
        job.step("last", () -> "");
        job.waitForSignal(SignalWait.named("go"));
        job.reply(String.join(" ", outcomes));
    }
}
