package io.unibus.protocol.chain;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomPolicy;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The result of applying a link's content to a room, after all rules but those of signatures were checked.
 *
 * @param members after the link
 * @param keyRecipients see {@link LinkOutcome.Accepted}
 */
record ChainTransition(SortedMap<Endpoint, ChainMember> members, Set<Endpoint> keyRecipients) {

    /** Applies the first link of a new room. */
    static ChainTransition create(LinkContent content) throws RuleBrokenException {
        requireFirst(content);
        require(
                content.epoch().equals(Epoch.FIRST),
                LinkRefusal.EPOCH_DOES_NOT_FOLLOW,
                "A new room begins with epoch 1, not " + content.epoch() + ".");
        requireIdOfCreator(content);
        SortedMap<Endpoint, ChainMember> members = firstMembers(content);
        require(
                members.size() == 1,
                LinkRefusal.CREATOR_NOT_SOLE_OWNER,
                "A new room begins with its creator as the only member.");
        requireKeys(content, true);
        requirePreviousKey(content, false);
        requireDigest(content, members);
        requireRightsFit(content, members);
        return new ChainTransition(members, keysOf(members));
    }

    /** Applies the first link of a room that had members before it had links. */
    static ChainTransition adopt(LinkContent content) throws RuleBrokenException {
        if (content.policy().isQueue()) {
            return create(content); // a queue has links from its beginning
        }
        requireFirst(content);
        if (ChainRoomId.hasForm(content.room())) {
            requireIdOfCreator(content);
        }
        SortedMap<Endpoint, ChainMember> members = firstMembers(content);
        requireDigest(content, members);
        requireRightsFit(content, members);
        boolean bringsKeys = !content.keysDigest().isNone();
        return new ChainTransition(members, bringsKeys ? keysOf(members) : Set.of());
    }

    /** Applies a link that names the last one as its predecessor. */
    static ChainTransition follow(ChainState before, LinkContent content) throws RuleBrokenException {
        requirePolicyFollows(before, content);
        require(
                content.subject().equals(before.subject()),
                LinkRefusal.SUBJECT_CHANGED,
                "The subject of a room never changes: it is " + before.subject() + ", not " + content.subject() + ".");
        boolean rekeys = rekeys(before, content);
        requireAuthor(before, content, rekeys);
        SortedMap<Endpoint, ChainMember> members = membersAfter(before, content);
        requirePromotable(before, content, rekeys);
        boolean adds = content.addsAnybody();
        require(
                rekeys || !content.actions().isEmpty(),
                LinkRefusal.NOTHING_CHANGES,
                "The link changes neither the members nor the key.");
        require(
                rekeys || !adds || !(before.rekeyRequired() || content.removesAnybody()),
                LinkRefusal.REKEY_REQUIRED,
                "Somebody who has left could still open the key of epoch " + before.epoch()
                        + ": rekey before anybody is added.");
        require(
                members.values().stream().anyMatch(ChainMember::isOwner),
                LinkRefusal.NO_OWNER,
                "No owner would remain.");
        require(
                members.size() <= ChainState.MAX_MEMBERS,
                LinkRefusal.ROOM_FULL,
                "A room has at most " + ChainState.MAX_MEMBERS + " members.");
        requireKeys(content, rekeys || adds);
        requirePreviousKey(content, rekeys && content.policy().isQueue());
        requireDigest(content, members);
        requireRightsFit(content, members);
        requireRightsFollow(before, content, rekeys);
        requireRulesFollow(before.link().content().rules(), content.rules(), rekeys);
        return new ChainTransition(members, rekeys ? keysOf(members) : added(content));
    }

    /** Returns whether the next link is marked as resized if it has this policy. */
    static boolean isResizedWith(ChainState before, RoomPolicy policy) {
        return before.link().content().isResized()
                || (before.policy().history().isPresent() && !policy.equals(before.policy()));
    }

    private static void requirePolicyFollows(ChainState before, LinkContent content) throws RuleBrokenException {
        RoomPolicy old = before.policy();
        RoomPolicy next = content.policy();
        require(
                next.equals(old.history()
                        .flatMap(limits -> next.history())
                        .map(old::withHistory)
                        .orElse(old)),
                LinkRefusal.POLICY_CHANGED,
                "Of the policy of a room, only the limits of a history can change.");
        require(
                content.isResized() == isResizedWith(before, next),
                LinkRefusal.POLICY_CHANGED,
                "The link that first changes the limits is marked as resized, like all after it and none before it.");
        require(
                next.equals(old) || !content.epoch().equals(before.epoch()),
                LinkRefusal.POLICY_CHANGED,
                "The limits change only with a new epoch.");
        require(
                !old.isQueue() || bytesOf(next) >= bytesOf(old),
                LinkRefusal.POLICY_CHANGED,
                "The size of a queue only grows.");
    }

    private static long bytesOf(RoomPolicy policy) {
        return policy.history().orElseThrow().maxBytes();
    }

    private static void requireFirst(LinkContent content) throws RuleBrokenException {
        require(
                content.isFirst(),
                LinkRefusal.NUMBER_DOES_NOT_FOLLOW,
                "A chain begins with link 1, not " + content.number() + ".");
        require(content.policy().encrypted(), LinkRefusal.NOT_ENCRYPTED, "Only encrypted rooms have links.");
    }

    private static void requireIdOfCreator(LinkContent content) throws RuleBrokenException {
        boolean fits = content.nonce()
                .map(nonce -> ChainRoomId.isDerivedFrom(content.room(), content.author(), nonce))
                .orElse(false);
        require(
                fits,
                LinkRefusal.ROOM_ID_OF_ANOTHER,
                "The id " + content.room() + " is not derived from the creator " + content.author()
                        + " and the random bytes of this link.");
    }

    private static SortedMap<Endpoint, ChainMember> firstMembers(LinkContent content) throws RuleBrokenException {
        SortedMap<Endpoint, ChainMember> members = new TreeMap<>();
        apply(content, members);
        ChainMember author = members.get(content.author());
        require(
                author != null && author.isOwner(),
                LinkRefusal.CREATOR_NOT_SOLE_OWNER,
                "The author of the first link is not among the owners that it names.");
        return members;
    }

    private static boolean rekeys(ChainState before, LinkContent content) throws RuleBrokenException {
        long step = content.epoch().number() - before.epoch().number();
        require(
                step == 0 || step == 1,
                LinkRefusal.EPOCH_DOES_NOT_FOLLOW,
                "Epoch " + content.epoch() + " is neither " + before.epoch() + " nor the next.");
        boolean sameKey = content.keyCommitment().equals(before.keyCommitment());
        if (step == 0) {
            require(
                    sameKey,
                    LinkRefusal.COMMITMENT_CHANGED,
                    "The commitment to the key changes, but the epoch does not.");
        } else {
            require(
                    !sameKey,
                    LinkRefusal.COMMITMENT_NOT_CHANGED,
                    "The epoch changes, but the commitment to its key does not.");
        }
        return step == 1;
    }

    private static void requireAuthor(ChainState before, LinkContent content, boolean rekeys)
            throws RuleBrokenException {
        Endpoint author = content.author();
        boolean leaves = content.removes(author);
        boolean onlyLeaves =
                leaves && content.actions().size() == 1 && before.member(author).isPresent();
        require(
                before.isOwner(author) || onlyLeaves,
                LinkRefusal.AUTHOR_NOT_OWNER,
                author + " was not an owner before link " + content.number() + ", so it may only leave.");
        require(
                !(leaves && rekeys),
                LinkRefusal.LEAVER_REKEYS,
                author + " leaves, and may not choose the key of those who stay.");
    }

    private static SortedMap<Endpoint, ChainMember> membersAfter(ChainState before, LinkContent content)
            throws RuleBrokenException {
        if (content.actions().isEmpty() && content.promoted().isEmpty()) {
            return before.members();
        }
        SortedMap<Endpoint, ChainMember> members = new TreeMap<>(before.members());
        apply(content, members);
        return members;
    }

    private static void requirePromotable(ChainState before, LinkContent content, boolean rekeys)
            throws RuleBrokenException {
        if (content.promoted().isEmpty()) {
            return;
        }
        Endpoint promoted = content.promoted().get();
        require(
                before.member(promoted).isPresent() && !content.removes(promoted),
                LinkRefusal.MEMBER_NOT_FOUND,
                promoted + " is promoted, but is not a member, or is removed.");
        require(!before.isOwner(promoted), LinkRefusal.PROMOTION_WRONG, promoted + " is an owner already.");
        require(rekeys, LinkRefusal.PROMOTION_WRONG, "A role changes only with a new epoch.");
    }

    private static void apply(LinkContent content, SortedMap<Endpoint, ChainMember> members)
            throws RuleBrokenException {
        for (LinkAction action : content.actions()) {
            Endpoint endpoint = action.endpoint();
            if (action instanceof LinkAction.Add) {
                require(
                        !members.containsKey(endpoint),
                        LinkRefusal.MEMBER_EXISTS,
                        endpoint + " is added, but is a member already.");
            } else {
                require(
                        members.containsKey(endpoint),
                        LinkRefusal.MEMBER_NOT_FOUND,
                        endpoint + " is removed, but is not a member.");
            }
        }
        content.applyTo(members);
    }

    private static void requireKeys(LinkContent content, boolean needed) throws RuleBrokenException {
        if (content.keysDigest().isNone() == needed) {
            throw needed
                    ? new RuleBrokenException(LinkRefusal.KEYS_MISSING, "The link needs sealed keys, but has none.")
                    : new RuleBrokenException(
                            LinkRefusal.KEYS_UNEXPECTED, "The link has sealed keys, but nobody needs one.");
        }
    }

    private static void requirePreviousKey(LinkContent content, boolean needed) throws RuleBrokenException {
        boolean present = content.previousKey().isPresent();
        require(
                present || !needed,
                LinkRefusal.PREVIOUS_KEY_MISSING,
                "The link rekeys a queue, but does not hold the previous key.");
        require(
                needed || !present,
                LinkRefusal.PREVIOUS_KEY_UNEXPECTED,
                "The link holds a previous key, but does not rekey.");
    }

    private static void requireDigest(LinkContent content, SortedMap<Endpoint, ChainMember> members)
            throws RuleBrokenException {
        require(
                content.membersDigest().equals(ChainDigests.orderedMembers(members.values())),
                LinkRefusal.MEMBERS_DIGEST_WRONG,
                "The digest of the link does not match the " + members.size() + " members after it.");
    }

    private static void requireRightsFit(LinkContent content, SortedMap<Endpoint, ChainMember> members)
            throws RuleBrokenException {
        require(
                content.rights().equals(content.rights().map(table -> table.fittedTo(members))),
                LinkRefusal.RIGHTS_WRONG,
                "The table of rights limits an owner, or names somebody who is no member.");
    }

    private static void requireRightsFollow(ChainState before, LinkContent content, boolean rekeys)
            throws RuleBrokenException {
        if (content.rights().isEmpty()) {
            require(before.rights().isEmpty(), LinkRefusal.RIGHTS_WRONG, "A room never loses its table of rights.");
            return;
        }
        require(
                before.rights().isPresent() || before.isOwner(content.author()),
                LinkRefusal.RIGHTS_WRONG,
                "Only an owner gives a room a table of rights.");
        RightsTable earlier = before.rights().orElse(RightsTable.UNLIMITED);
        require(
                rekeys
                        || earlier.without(content.actions())
                                .equals(content.rights().get().without(content.actions())),
                LinkRefusal.RIGHTS_WRONG,
                "The rights of those who stay change only with the key.");
    }

    /** Refuses other rules unless they are higher and come with a new epoch, which only an owner can begin. */
    private static void requireRulesFollow(int before, int after, boolean rekeys) throws RuleBrokenException {
        require(after >= before, LinkRefusal.RULES_WRONG, "A queue never goes back to earlier rules.");
        require(after == before || rekeys, LinkRefusal.RULES_WRONG, "The rules change only with a new epoch.");
    }

    private static Set<Endpoint> keysOf(SortedMap<Endpoint, ChainMember> members) {
        return Collections.unmodifiableSet(members.keySet());
    }

    private static Set<Endpoint> added(LinkContent content) {
        Set<Endpoint> added = new TreeSet<>();
        for (LinkAction action : content.actions()) {
            if (action instanceof LinkAction.Add) {
                added.add(action.endpoint());
            }
        }
        return Collections.unmodifiableSet(added);
    }

    private static void require(boolean holds, LinkRefusal reason, String detail) throws RuleBrokenException {
        if (!holds) {
            throw new RuleBrokenException(reason, detail);
        }
    }
}
