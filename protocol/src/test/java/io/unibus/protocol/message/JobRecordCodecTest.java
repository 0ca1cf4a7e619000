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
import org.junit.jupiter.api.Test;

/** Tests the encoding of job records. Long variant, with damaged records: {@code -Dunibus.fuzz.jobs=10000000}. */
final class JobRecordCodecTest {
    private static final MessageType TYPE = new MessageType("t");
    private static final List<JobRecord> RECORDS = List.of(
            new JobRecord.Job(7, "s", Duration.ofSeconds(60), 5, Optional.of("k"), TYPE, new byte[] {1, 2}),
            new JobRecord.Claim("j", 9, "p"),
            new JobRecord.Done("j", 9, Optional.empty(), TYPE, new byte[] {3}),
            new JobRecord.Done("j", 9, Optional.of("e"), TYPE, new byte[0]));

    @Test
    void recordsHaveTheSpecifiedBytes() {
        assertThat(RECORDS.stream()
                        .map(JobRecordCodec::encode)
                        .map(message -> message.type() + " " + HexFormat.of().formatHex(message.bytes())))
                .containsExactly(
                        "unibus/job 00080000000000000007" + "000173" + "0008000000000000ea60" + "00080000000000000005"
                                + "00016b" + "000174" + "00080000000000000002" + "0102",
                        "unibus/claim 00016a" + "00080000000000000009" + "000170",
                        "unibus/done 00016a" + "00080000000000000009" + "0000" + "000174" + "00080000000000000001"
                                + "03",
                        "unibus/done 00016a" + "00080000000000000009" + "000165" + "000174" + "00080000000000000000");
    }

    @Test
    void trailingFieldsAndOtherTypesAreIgnored() {
        for (JobRecord record : RECORDS) {
            FrameMessage message = JobRecordCodec.encode(record);
            byte[] longer = Arrays.copyOf(message.bytes(), message.length() + 4);

            assertThat(JobRecordCodec.decode(FrameMessage.wrap(message.type(), longer))
                            .map(JobRecordCodec::encode))
                    .contains(message);
            assertThat(JobRecordCodec.decode(FrameMessage.wrap(TYPE, longer))).isEmpty();
        }
    }

    @Test
    void theLargestJobFitsIntoAMessage() {
        String name = "n".repeat(64);
        FrameMessage message = JobRecordCodec.encode(new JobRecord.Job(
                (1L << 53) - 1,
                name,
                Duration.ofDays(1),
                1_000,
                Optional.of("\u20ac".repeat(256)),
                new MessageType(name),
                new byte[JobRecord.MAX_CONTENT_BYTES]));

        assertThat(JobRecordCodec.decode(message).map(JobRecordCodec::encode)).contains(message);
    }

    @Test
    void valuesOutOfRangeAreRefused() {
        List<Runnable> checks = List.of(
                () -> JobRecord.requireContent(new byte[JobRecord.MAX_CONTENT_BYTES + 1]),
                () -> JobRecord.requireKey(""),
                () -> JobRecord.requireKey("k".repeat(257)),
                () -> JobRecord.requireKey("\ud800"),
                () -> JobRecord.requireLease(Duration.ofMillis(999)),
                () -> JobRecord.requireLease(Duration.ofHours(25)),
                () -> JobRecord.requireAttempts(0),
                () -> JobRecord.requireAttempts(1_001));

        checks.forEach(check -> assertThatThrownBy(check::run).isInstanceOf(MalformedException.class));
    }

    @Test
    void aDamagedRecordIsMalformedOrSurvivesEncoding() {
        AtomicInteger malformed = new AtomicInteger();
        int cases = FuzzCases.run("unibus.fuzz.jobs", 20_000, random -> {
            FrameMessage whole = JobRecordCodec.encode(RECORDS.get(random.nextInt(RECORDS.size())));
            JobRecord read;
            try {
                read = JobRecordCodec.decode(FrameMessage.wrap(whole.type(), DamagedBytes.of(whole.bytes(), random)))
                        .orElseThrow();
            } catch (MalformedException e) {
                malformed.incrementAndGet();
                return;
            }
            FrameMessage again = JobRecordCodec.encode(read);
            assertThat(JobRecordCodec.decode(again).map(JobRecordCodec::encode)).contains(again);
        });

        assertThat(malformed).hasValueBetween(cases / 10, cases - cases / 20);
    }
}
