import io.unibus.client.UnibusClient;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JsonCodec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Works on the jobs {@code refund} of team.jobs: prices a return, waits up to three days for an owner's answer, and pays. */
public class RefundWorker {
    record Amount(long cents) {
        // With Jackson: JsonCodec.of(mapper::writeValueAsBytes, json -> mapper.readValue(json, Amount.class))
        static final JsonCodec<Amount> JSON = JsonCodec.of(
                amount -> Long.toString(amount.cents()).getBytes(StandardCharsets.UTF_8),
                json -> new Amount(Long.parseLong(new String(json, StandardCharsets.UTF_8).strip())));
    }

    static void refund(IncomingJob job) throws Exception {
        Amount paid = job.json(Amount.JSON);
        Amount refund = job.jsonStep("price", Amount.JSON, () -> new Amount(paid.cents() * 9 / 10));
        Optional<JobAnswer> answer = job.ask(JobQuestion.of("approve", "Refund " + refund.cents() + " cents?")
                .choices(List.of("Yes", "No"))
                .timeout(Duration.ofDays(3)));
        if (answer.isPresent() && answer.get().text().equals("Yes")) {
            job.voidStep("pay", () -> System.out.println("paid " + refund.cents())); // stands for a call to a bank
            job.replyJson(Amount.JSON, refund);
        } else {
            job.replyJson(Amount.JSON, new Amount(0));
        }
    }

    public static void main(String[] args) {
        try (UnibusClient bus = UnibusClient.connect()) {
            bus.room("team.jobs").jobs().work("refund", RefundWorker::refund);
            bus.run(); // until Ctrl-C
        }
    }
}
