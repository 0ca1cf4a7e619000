package io.unibus.client.internal.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.file.FileUpload;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.FileReservation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FileFormatTest {

    /** Compares with the vector of the specification, which was computed with Node.js. */
    @Test
    void vectorHolds() throws IOException {
        byte[] content = "hello".getBytes(StandardCharsets.UTF_8);
        ChunkIndex index = ChunkIndex.of(FileUpload.of("a.txt", content), () -> {});
        FileDescriptor descriptor =
                new FileDescriptor("a.txt", MessageType.TEXT, content.length, index.root(), vector("key"));
        FileId id = FileDescriptor.decode(descriptor.encode())
                .idIn(new RoomId("team"), Endpoint.ofPublicKey(vector("sender")));
        ChunkCipher cipher = new ChunkCipher(descriptor, id);

        assertThat(index.root()).isEqualTo(vector("root"));
        assertThat(id.hex()).isEqualTo(HexFormat.of().formatHex(vector("id")));
        assertThat(cipher.seal(0, content)).isEqualTo(vector("chunk 0"));
        assertThat(cipher.seal(1, index.hashes())).isEqualTo(vector("chunk 1"));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 2", "262144, 2", "262145, 3", "2147483648, 8193", "2147483649, 8195", "68719476736, 262176"
    })
    void chunksFillTheReservation(long size, int chunks) {
        FileDescriptor descriptor = new FileDescriptor("a", MessageType.BYTES, size, new byte[32], new byte[32]);
        long stored = IntStream.range(0, chunks)
                .mapToLong(chunk -> descriptor.lengthOf(chunk) + 16L)
                .sum();
        assertThat(descriptor.reservation(Optional.empty()))
                .isEqualTo(new FileReservation(stored, chunks, Optional.empty()));
    }

    private static byte[] vector(String name) throws IOException {
        String page = Files.readString(Path.of("..", "docs", "internals", "crypto.md"));
        Matcher row = Pattern.compile("\\| " + name + " \\| `(\\w+)`").matcher(page);
        assertThat(row.find(page.indexOf("\n## Files"))).as(name).isTrue();
        return HexFormat.of().parseHex(row.group(1));
    }
}
