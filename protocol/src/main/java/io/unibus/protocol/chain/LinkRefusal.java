package io.unibus.protocol.chain;

import java.util.Locale;

/** The rule that a link breaks. {@link #toString} returns a stable word for programs. */
public enum LinkRefusal {
    /** The link belongs to another room. */
    OTHER_ROOM,
    /** The number is not the next one: a link before it is missing, or a room does not begin with this link. */
    NUMBER_DOES_NOT_FOLLOW,
    /** The room's id was not derived from this creator and these random bytes. */
    ROOM_ID_OF_ANOTHER,
    /** The new room is not encrypted. */
    NOT_ENCRYPTED,
    /** The first link does not make its author an owner, or, in a new room, adds other members too. */
    CREATOR_NOT_SOLE_OWNER,
    /** The policy differs from the room's in a way that no resize allows. */
    POLICY_CHANGED,
    /** The subject differs from the room's, which never changes. */
    SUBJECT_CHANGED,
    /** The author was not an owner before the link, and does more than leave. */
    AUTHOR_NOT_OWNER,
    /** The epoch is neither the current nor the next one; in the first link of a new room, it is not 1. */
    EPOCH_DOES_NOT_FOLLOW,
    /** The epoch is new, but the commitment to the room key is not. */
    COMMITMENT_NOT_CHANGED,
    /** The commitment to the room key is new, but the epoch is not. */
    COMMITMENT_CHANGED,
    /** The author leaves and chooses a new key for the remaining members. */
    LEAVER_REKEYS,
    /** The link changes neither members nor key. */
    NOTHING_CHANGES,
    /** The link adds an endpoint that is already a member. */
    MEMBER_EXISTS,
    /** The link removes or promotes an endpoint that is not a member. */
    MEMBER_NOT_FOUND,
    /**
     * The link adds a member while a former one could still open the current key, or adds and removes members in the
     * same epoch.
     */
    REKEY_REQUIRED,
    /** No owner would remain. */
    NO_OWNER,
    /** The room would have more members than {@link ChainState#MAX_MEMBERS}. */
    ROOM_FULL,
    /** An endpoint needs a sealed key because of the link, but none comes with it. */
    KEYS_MISSING,
    /** No endpoint needs a sealed key because of the link, but it names some. */
    KEYS_UNEXPECTED,
    /** The link begins a later epoch of a queue, but does not hold the key of the previous one. */
    PREVIOUS_KEY_MISSING,
    /** The link holds a previous key, but does not rekey. */
    PREVIOUS_KEY_UNEXPECTED,
    /** The digest of the members is not that of the members after the link. */
    MEMBERS_DIGEST_WRONG,
    /** An added endpoint is not a valid Ed25519 public key: anybody could sign in its name. */
    ENDPOINT_INVALID,
    /** The signature is not the author's. */
    SIGNATURE_WRONG,
    /** The table of rights does not fit the members, or may not change so. */
    RIGHTS_WRONG,
    /** The number of a queue's rules falls, or rises without a new epoch. */
    RULES_WRONG,
    /** The link promotes an owner, or promotes without a new epoch. */
    PROMOTION_WRONG;

    /** Returns the stable word, such as {@code author-not-owner}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
