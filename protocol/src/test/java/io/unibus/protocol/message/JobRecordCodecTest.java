package io.unibus.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.DamagedBytes;
import io.unibus.protocol.FuzzCases;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the decoding of job records. Long variant, with damaged records: {@code -Dunibus.fuzz.jobs=10000000}. */
final class JobRecordCodecTest {
    private static final MessageType TYPE = new MessageType("t");
    private static final List<JobRecord> RECORDS = List.of(
            new JobRecord.Job(7, "s", Duration.ofSeconds(60), 5, Optional.of("k"), TYPE, new byte[] {1, 2}),
            new JobRecord.Claim("j", 9, "p"),
            new JobRecord.Done("j", 9, Optional.empty(), TYPE, new byte[] {3}),
            new JobRecord.Done("j", 9, Optional.of("e"), TYPE, new byte[0]));

    private static final List<FrameMessage> MESSAGES = List.of(
            message(
                    "unibus/job",
                    "00080000000000000007" + "000173" + "0008000000000000ea60" + "00080000000000000005" + "00016b"
                            + "000174" + "00080000000000000002" + "0102"),
            message("unibus/claim", "00016a" + "00080000000000000009" + "000170"),
            message(
                    "unibus/done",
                    "00016a" + "00080000000000000009" + "0000" + "000174" + "00080000000000000001" + "03"),
            message("unibus/done", "00016a" + "00080000000000000009" + "000165" + "000174" + "00080000000000000000"));

    private static FrameMessage message(String type, String hex) {
        return FrameMessage.wrap(new MessageType(type), HexFormat.of().parseHex(hex));
    }

    private static void assertAreTheRecords(Stream<FrameMessage> messages) {
        assertThat(messages.map(message -> JobRecordCodec.decode(message).orElseThrow()))
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactlyElementsOf(RECORDS);
    }

    @Test
    void recordsHaveTheSpecifiedBytes() {
        assertAreTheRecords(MESSAGES.stream());
    }

    @Test
    void trailingFieldsAndOtherTypesAreIgnored() {
        assertAreTheRecords(MESSAGES.stream()
                .map(message ->
                        FrameMessage.wrap(message.type(), Arrays.copyOf(message.bytes(), message.length() + 4))));
        assertThat(JobRecordCodec.decode(FrameMessage.wrap(TYPE, MESSAGES.get(0).bytes())))
                .isEmpty();
    }

    @Test
    void valuesOutOfRangeAreRefused() {
        List<Runnable> checks = List.of(
                () -> JobLimits.requireContent(new byte[JobLimits.MAX_CONTENT_BYTES + 1]),
                () -> JobLimits.requireKey(""),
                () -> JobLimits.requireKey("k".repeat(257)),
                () -> JobLimits.requireKey("\ud800"),
                () -> JobLimits.requireLease(Duration.ofMillis(999)),
                () -> JobLimits.requireLease(Duration.ofHours(25)),
                () -> JobLimits.requireAttempts(0),
                () -> JobLimits.requireAttempts(1_001));

        checks.forEach(check -> assertThatThrownBy(check::run).isInstanceOf(MalformedException.class));
    }

    @Test
    void aDamagedRecordIsMalformedOrKeepsItsKind() {
        AtomicInteger malformed = new AtomicInteger();
        int cases = FuzzCases.run("unibus.fuzz.jobs", 20_000, random -> {
            int index = random.nextInt(MESSAGES.size());
            FrameMessage whole = MESSAGES.get(index);
            try {
                assertThat(JobRecordCodec.decode(
                                FrameMessage.wrap(whole.type(), DamagedBytes.of(whole.bytes(), random))))
                        .containsInstanceOf(RECORDS.get(index).getClass());
            } catch (MalformedException e) {
                malformed.incrementAndGet();
            }
        });

        assertThat(malformed).hasValueBetween(cases / 10, cases - cases / 20);
    }
}
