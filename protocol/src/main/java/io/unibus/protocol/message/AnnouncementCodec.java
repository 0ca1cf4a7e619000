package io.unibus.protocol.message;

import static io.unibus.protocol.message.MessageFields.getText;
import static io.unibus.protocol.message.MessageFields.putByte;
import static io.unibus.protocol.message.MessageFields.putBytes;
import static io.unibus.protocol.message.MessageFields.putNumber;
import static io.unibus.protocol.message.MessageFields.putText;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.InstanceAddress;
import io.unibus.protocol.frame.InstanceId;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Encodes announcements as messages of a frame whose content is a list of fields, as {@code docs/internals/crypto.md} specifies. */
public final class AnnouncementCodec {
    private static final MessageType HERE = new MessageType("unibus/here");
    private static final MessageType WHO = new MessageType("unibus/who");
    /** More than an announcement takes without services, and than each service adds. */
    private static final int SHARE_BYTES = 1_024;

    /** More than a service takes that has only its name and its capacity. */
    private static final int FURTHER_BYTES = 80;

    private AnnouncementCodec() {}

    public static FrameMessage encode(Announcement announcement) {
        if (announcement instanceof Announcement.Here here) {
            return encodeHere(here);
        }
        Announcement.Who who = (Announcement.Who) announcement;
        ByteBuffer fields = ByteBuffer.allocate(SHARE_BYTES);
        putBytes(fields, who.asker().bytes());
        putText(fields, who.service().orElse(""));
        putBytes(fields, who.instance().map(InstanceId::bytes).orElse(new byte[0]));
        return FrameMessage.wrap(WHO, Arrays.copyOf(fields.array(), fields.position()));
    }

    private static FrameMessage encodeHere(Announcement.Here here) {
        int count = Math.min(here.services().size(), MessageLimits.MAX_SERVICES);
        List<Announcement.Service> further =
                here.services().subList(count, here.services().size());
        ByteBuffer fields = ByteBuffer.allocate(SHARE_BYTES * (1 + count) + FURTHER_BYTES * further.size());
        putBytes(fields, here.key());
        putNumber(fields, here.intervalMillis());
        putByte(fields, here.leaves() ? 1 : 0);
        putByte(fields, count);
        for (Announcement.Service service : here.services().subList(0, count)) {
            putText(fields, service.name());
            putText(fields, service.description());
            putNumber(fields, service.capacity());
            putByte(fields, service.takesJobs() ? 1 : 0);
        }
        if (!further.isEmpty()) {
            putNumber(fields, further.size());
        }
        for (Announcement.Service service : further) {
            putText(fields, service.name());
            putNumber(fields, service.capacity());
        }
        return FrameMessage.wrap(HERE, Arrays.copyOf(fields.array(), fields.position()));
    }

    /**
     * Decodes a message; empty when its type is unknown.
     *
     * @throws MalformedException when it is malformed
     */
    public static Optional<Announcement> decode(FrameMessage message) {
        if (message.type().equals(HERE)) {
            return Optional.of(decodeHere(message.buffer()));
        }
        return message.type().equals(WHO) ? Optional.of(decodeWho(message.buffer())) : Optional.empty();
    }

    private static Announcement decodeHere(ByteBuffer fields) {
        byte[] key = new byte[InstanceAddress.KEY_BYTES];
        MessageFields.fixed(fields, "key", key.length).get(key);
        long interval = MessageFields.getNumber(fields, "interval", 0);
        boolean leaves = MessageFields.getFlag(fields, "leaving");
        int count = MessageFields.getByte(fields, "number of services");
        if (count > MessageLimits.MAX_SERVICES) {
            throw MessageFields.malformed("it has more than " + MessageLimits.MAX_SERVICES + " services");
        }
        List<Announcement.Service> services = new ArrayList<>();
        while (services.size() < count) {
            services.add(new Announcement.Service(
                    getText(fields, "service"),
                    getText(fields, "description"),
                    getCapacity(fields),
                    MessageFields.getFlag(fields, "kind of service")));
        }
        if (count == MessageLimits.MAX_SERVICES && fields.hasRemaining()) {
            long all = count + MessageFields.getNumber(fields, "number of further services", 0);
            while (services.size() < Math.min(all, MessageLimits.MAX_ANNOUNCED_SERVICES)) {
                services.add(new Announcement.Service(getText(fields, "service"), "", getCapacity(fields), true));
            }
        }
        return new Announcement.Here(key, interval, leaves, List.copyOf(services));
    }

    private static int getCapacity(ByteBuffer fields) {
        return (int) Math.min(Integer.MAX_VALUE, MessageFields.getNumber(fields, "capacity", 1));
    }

    private static Announcement decodeWho(ByteBuffer fields) {
        InstanceId asker = InstanceId.read(MessageFields.fixed(fields, "asker", InstanceId.BYTES));
        Optional<String> service = Optional.of(getText(fields, "service"))
                .filter(name -> !name.isEmpty())
                .map(MessageLimits::requireService);
        int length = MessageFields.length(fields, "instance");
        if (length != 0 && length != InstanceId.BYTES) {
            throw MessageFields.malformed("its instance has " + length + " bytes");
        }
        return new Announcement.Who(
                asker, service, length == 0 ? Optional.empty() : Optional.of(InstanceId.read(fields)));
    }
}
