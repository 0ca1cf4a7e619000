package io.unibus.cli.terminal;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Standard error, on which a notice begins a new line if it would otherwise continue a line of standard output. */
public final class NoticeStream extends FilterOutputStream {
    public NoticeStream(OutputStream standardError) {
        super(standardError);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (StandardOutput.takeOpenLine()) {
            out.write('\n');
        }
        out.write(bytes, offset, length);
    }
}
