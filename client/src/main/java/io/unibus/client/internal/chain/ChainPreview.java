package io.unibus.client.internal.chain;

import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.Endpoint;
import java.util.Optional;

/**
 * The verified chain of a room that was not joined, which is kept in memory only.
 *
 * @param inviter the signer of the last link that added the identity which has read it
 */
public record ChainPreview(PinnedChain chain, Optional<Endpoint> inviter) {}
