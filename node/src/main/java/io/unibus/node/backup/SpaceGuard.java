package io.unibus.node.backup;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;

/**
 * A stream to a file that fails before it fills the disk: the store, the histories or the log may be on the same one. A
 * twentieth of the disk stays free, or 1 GiB if that is less.
 */
final class SpaceGuard extends FilterOutputStream {
    private static final long MAX_RESERVED = 1L << 30;
    private static final int RESERVED_DIVISOR = 20;

    private final FileStore disk;

    /** @param file is written in large blocks, since the disk is asked before each */
    SpaceGuard(OutputStream file, FileStore disk) {
        super(file);
        this.disk = disk;
    }

    @Override
    public void write(int value) throws IOException {
        requireSpace(1);
        out.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        requireSpace(length);
        out.write(bytes, offset, length);
    }

    private void requireSpace(int bytes) throws IOException {
        long size = disk.getTotalSpace(); // zero on network file systems that tell no sizes
        long reserved = Math.min(size / RESERVED_DIVISOR, MAX_RESERVED);
        if (size > 0 && disk.getUsableSpace() - bytes < reserved) {
            throw new IOException("the disk has no space for another backup, which must leave " + (reserved >> 10)
                    + " KiB free. To do: free space there, or delete old backups and lower --backup-keep");
        }
    }
}
