package io.unibus.client.join;

import io.unibus.client.Profile;
import io.unibus.protocol.Handle;
import java.util.Optional;

/**
 * The outcome of joining.
 *
 * @param isNew whether the profile was made for this string
 * @param handle on the allowlist, if the node has named one
 * @param isAdmitted false while the inviter has not admitted the joiner to the string's room, which it may until the expiry
 */
public record JoinResult(Profile profile, boolean isNew, Optional<Handle> handle, boolean isAdmitted) {}
