package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import java.util.ArrayList;
import java.util.List;

/**
 * The records of one frame, with what its sender has signed about them.
 *
 * @param link the number of the link that the frame names
 * @param time of the frame, in milliseconds since 1970
 * @param ids of the records
 */
public record QueueBatch(
        WriterId writer,
        long number,
        QueueCut cut,
        long link,
        long time,
        List<QueueRecord> records,
        List<BinaryId> ids) {
    public static final MessageType TYPE = new MessageType("unibus/queue");
    public static final int MAX_RECORDS = 1_024;

    /** The size of the largest record that fits into a message with the other values of a batch. */
    public static final int MAX_RECORD_BYTES = FrameMessage.MAX_BYTES - 64;

    /** Returns the message for records that {@link QueueRecordCodec} has encoded. */
    public static FrameMessage encode(WriterId writer, long number, QueueCut cut, List<byte[]> records) {
        BinaryOutput out = new BinaryOutput()
                .number(writer.number())
                .number(number)
                .number(cut.position())
                .id(cut.id());
        return FrameMessage.wrap(TYPE, out.list(records, out::raw).toBytes());
    }

    /** @throws MalformedException when the message is no well-formed batch */
    public static QueueBatch decode(FrameMessage message, Endpoint sender, long link, long time) {
        BinaryInput in = new BinaryInput(message.buffer());
        WriterId writer = new WriterId(sender, in.number());
        long number = in.number();
        QueueCut cut = new QueueCut(in.number(), in.id());
        List<QueueRecord> records = new ArrayList<>();
        for (int left = in.count(MAX_RECORDS); left > 0; left--) {
            records.add(QueueRecordCodec.read(in));
        }
        in.requireEnd();
        return new QueueBatch(writer, number, cut, link, time, records, writer.recordIds(number, records.size()));
    }
}
