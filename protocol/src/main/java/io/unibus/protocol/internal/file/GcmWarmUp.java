package io.unibus.protocol.internal.file;

import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Makes Java compile AES-GCM before the first long input, which takes 40 ms. Java would do so after some thousand calls, however long each
 * one is, and until then the cipher uses no instructions for AES: a full frame takes 4 ms instead of 0.1.
 */
public final class GcmWarmUp {

    private static final int BLOCK_BYTES = 16;

    /** The length from which on an input is worth it: others will follow. */
    private static final int LONG_BYTES = 32 * 1024;

    /** Twice the number of calls after which Java compiles a method, since programs can raise that. */
    private static final int CALLS_UNTIL_COMPILED = 10_000;

    private static final AtomicBoolean COMPILED = new AtomicBoolean();

    private GcmWarmUp() {}

    /** Prepares for an input of this length. */
    public static void before(int length) throws GeneralSecurityException {
        if (length < LONG_BYTES || !COMPILED.compareAndSet(false, true)) {
            return;
        }
        Cipher unused = Cipher.getInstance("AES/GCM/NoPadding");
        unused.init(
                Cipher.ENCRYPT_MODE,
                new SecretKeySpec(new byte[2 * BLOCK_BYTES], "AES"),
                new GCMParameterSpec(8 * BLOCK_BYTES, new byte[BLOCK_BYTES]));
        byte[] block = new byte[BLOCK_BYTES];
        for (int i = 0; i < CALLS_UNTIL_COMPILED; i++) {
            unused.update(block, 0, block.length, block);
        }
    }
}
