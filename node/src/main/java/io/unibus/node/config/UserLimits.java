package io.unibus.node.config;

import java.util.OptionalLong;

/**
 * The limits for each user who is no admin. An empty one is unlimited.
 *
 * @param rooms the number of the user's rooms
 * @param historyBytes the sum of the maximum sizes of their histories
 * @param changes the number of changes in a minute that the user requests of this node
 */
public record UserLimits(OptionalLong rooms, OptionalLong historyBytes, OptionalLong changes) {
    public static final UserLimits NONE =
            new UserLimits(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());
}
