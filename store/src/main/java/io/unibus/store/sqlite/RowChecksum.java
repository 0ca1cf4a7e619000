package io.unibus.store.sqlite;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.zip.CRC32;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/**
 * The SQL function that computes the checksum of a row: a CRC-32 over each value's type as a byte, then the integer or
 * the length as eight bytes, big endian, and then the bytes of a text or blob. This is part of the stored format. The
 * schema does not name the function, so other programs need not know it. An instance serves one connection.
 */
final class RowChecksum extends Function {
    private static final String NAME = "unibus_checksum";

    private final CRC32 crc = new CRC32();
    private final ByteBuffer head = ByteBuffer.allocate(1 + Long.BYTES);

    private RowChecksum() {}

    static void addTo(Connection connection) throws SQLException {
        Function.create(connection, NAME, new RowChecksum());
    }

    /** Returns the SQL for the checksum of expressions that are separated by commas. */
    static String of(String values) {
        return NAME + "(" + values + ")";
    }

    @Override
    protected void xFunc() throws SQLException {
        crc.reset();
        for (int argument = 0; argument < args(); argument++) {
            int type = value_type(argument);
            if (type == Codes.SQLITE_INTEGER) {
                addHead(type, value_long(argument));
                continue;
            }
            byte[] bytes = value_blob(argument); // null for NULL, and for an empty value
            addHead(type, bytes == null ? 0 : bytes.length);
            if (bytes != null) {
                crc.update(bytes);
            }
        }
        result(crc.getValue());
    }

    private void addHead(int type, long number) {
        crc.update(head.clear().put((byte) type).putLong(number).flip());
    }
}
