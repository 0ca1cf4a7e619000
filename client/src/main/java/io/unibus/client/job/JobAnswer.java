package io.unibus.client.job;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.util.Optional;

/**
 * The answer to a {@link JobQuestion}.
 *
 * @param text the choice as the handler has spelled it, or the free text without its outer spaces
 * @param sender the member that has signed it
 */
public record JobAnswer(String text, Optional<String> comment, Endpoint sender, Optional<MemberName> senderName) {}
