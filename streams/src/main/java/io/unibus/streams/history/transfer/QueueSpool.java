package io.unibus.streams.history.transfer;

import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.QueueEntry;
import io.unibus.store.snapshot.SnapshotMessage;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;

/**
 * A temporary file with the entries of one queue, and its messages in one run between them. It has no name, so not even a killed process leaves it behind.
 * Used by one thread, which closes it.
 */
final class QueueSpool implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final FileChannel file;
    private final DataOutputStream out;
    private long entries;
    private long messages;
    private long entriesBeforeMessages = -1;
    private long messagesFrom;
    private long messagesTo;

    private QueueSpool(FileChannel file) {
        this.file = file;
        this.out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }

    /** Creates the file, unless this many bytes would take over half of the free space, which a node may need. */
    static QueueSpool in(Path directory, long bytes) throws IOException {
        if (Files.getFileStore(directory).getUsableSpace() < 2 * bytes) {
            throw new IOException("it needs " + 2 * bytes + " free bytes");
        }
        return new QueueSpool(FileChannel.open(
                Files.createTempFile(directory, ".queue-", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE));
    }

    void add(QueueEntry entry) throws IOException {
        if (entries == entriesBeforeMessages) {
            messagesTo = end();
        }
        out.writeUTF(entry.key());
        write(entry.data());
        entries++;
    }

    void add(SnapshotMessage message) throws IOException {
        if (messages == 0) {
            entriesBeforeMessages = entries;
            messagesFrom = end();
        }
        out.writeLong(message.position());
        out.writeLong(message.storedAt().toEpochMilli());
        out.writeUTF(message.id().orElse(""));
        write(message.data());
        messages++;
    }

    private void write(byte[] data) throws IOException {
        out.writeInt(data.length);
        out.write(data);
    }

    void flush() throws IOException {
        out.flush();
    }

    /** Reads all that was flushed, after one further entry. An earlier reading cannot go on. */
    HistorySource.Messages readAfter(QueueEntry first) {
        return new Reading(first);
    }

    private long end() throws IOException {
        flush();
        return file.size();
    }

    private DataInputStream readFrom(long offset) throws IOException {
        return new DataInputStream(
                new BufferedInputStream(Channels.newInputStream(file.position(offset)), BUFFER_BYTES));
    }

    private final class Reading implements HistorySource.Messages {
        private final QueueEntry first;
        private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
        private long nextEntry = -1;
        private long nextMessage;

        Reading(QueueEntry first) {
            this.first = first;
        }

        @Override
        public Optional<QueueEntry> nextEntry() {
            long index = nextEntry++;
            if (index >= entries || nextMessage > 0) {
                return Optional.empty();
            }
            if (index < 0) {
                return Optional.of(first);
            }
            try {
                if (index == 0 || index == entriesBeforeMessages) {
                    in = readFrom(index == entriesBeforeMessages ? messagesTo : 0);
                }
                return Optional.of(new QueueEntry(in.readUTF(), in.readNBytes(in.readInt())));
            } catch (IOException e) {
                throw unreadable(e);
            }
        }

        @Override
        public Optional<SnapshotMessage> next() {
            long index = nextMessage++;
            if (index >= messages) {
                return Optional.empty();
            }
            try {
                if (index == 0) {
                    in = readFrom(messagesFrom);
                }
                return Optional.of(new SnapshotMessage(
                        in.readLong(),
                        Instant.ofEpochMilli(in.readLong()),
                        Optional.of(in.readUTF()).filter(id -> !id.isEmpty()),
                        in.readNBytes(in.readInt())));
            } catch (IOException e) {
                throw unreadable(e);
            }
        }
    }

    private static StoreUnavailableException unreadable(IOException cause) {
        return new StoreUnavailableException("the temporary copy of a queue cannot be read: " + cause, cause);
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
