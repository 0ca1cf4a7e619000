package io.unibus.client.internal.chain;

import io.unibus.client.ClientException;
import io.unibus.client.RoomForgedException;
import io.unibus.client.RoomForkedException;
import io.unibus.client.RoomRolledBackException;
import io.unibus.client.UnexpectedAnswerException;
import io.unibus.client.internal.http.ControlPlane;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomLinks;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.RoomLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Reads the chain of a room from a node, and verifies each page before it requests the next one. A node therefore
 * cannot send endless data: each link must be signed by an owner, and the total size is limited. Used once.
 */
public final class ChainReader {
    /** The maximum total size: about 150,000 ordinary links, which are verified in less than a minute. */
    public static final long MAX_BYTES = 64L << 20;

    private final ControlPlane client;
    private final RoomId room;
    private final BiConsumer<List<RoomLink>, PinnedChain> store;
    private final long maxBytes;
    private long bytes;

    /** @param store receives the links of each page once they are verified, never none, and the chain after them */
    public ChainReader(ControlPlane client, RoomId room, BiConsumer<List<RoomLink>, PinnedChain> store, long maxBytes) {
        this.client = client;
        this.room = room;
        this.store = store;
        this.maxBytes = maxBytes;
    }

    /**
     * Returns the current chain.
     *
     * @param known the part verified before; the node is asked for its last link again, and for all that follow
     * @return empty when nothing is known and the node shows no link
     * @throws RoomRolledBackException when the node shows no link although some are known
     * @throws RoomForkedException when another chain was signed
     * @throws RoomForgedException when a link was signed by somebody who was not allowed to, or does not follow
     * @throws UnexpectedAnswerException when the node sends links that this version cannot read, or too many
     */
    public Optional<PinnedChain> read(Optional<PinnedChain> known) {
        RoomLinks page = client.links(room, known.map(ChainReader::number).orElse(1L));
        List<RoomLink> links = parse(page);
        Optional<PinnedChain> chain = known;
        if (known.isPresent()) {
            links = afterKnown(known.get(), links);
        }
        if (!links.isEmpty()) {
            chain = Optional.of(follow(chain, links));
        }
        while (page.more()) {
            page = client.links(room, chain.map(ChainReader::number).orElse(0L) + 1);
            links = parse(page);
            if (links.isEmpty()) {
                throw forged("its chain continues, but no further link was sent.");
            }
            chain = Optional.of(follow(chain, links));
        }
        return chain;
    }

    private static long number(PinnedChain chain) {
        return chain.head().number();
    }

    private List<RoomLink> afterKnown(PinnedChain known, List<RoomLink> shown) {
        if (shown.isEmpty()) {
            throw new RoomRolledBackException(room, number(known));
        }
        RoomLink first = shown.get(0);
        LinkOutcome outcome = ChainRules.next(known.state(), first);
        if (outcome instanceof LinkOutcome.Known) {
            return shown.subList(1, shown.size());
        }
        throw first.number() == number(known)
                ? refusal(first, outcome)
                : forged("link " + first.number() + " was sent instead of link " + number(known) + ".");
    }

    private PinnedChain follow(Optional<PinnedChain> before, List<RoomLink> links) {
        Optional<ChainState> state = before.map(PinnedChain::state);
        for (RoomLink link : links) {
            LinkOutcome outcome = state.map(last -> ChainRules.next(last, link)).orElseGet(() -> first(link));
            if (!(outcome instanceof LinkOutcome.Accepted accepted)) {
                throw refusal(link, outcome);
            }
            state = Optional.of(accepted.state());
        }
        ChainState last = state.orElseThrow();
        PinnedChain chain =
                before.map(known -> known.followedBy(links, last)).orElseGet(() -> PinnedChain.of(links, last));
        store.accept(links, chain);
        return chain;
    }

    private LinkOutcome first(RoomLink link) {
        if (!link.content().room().equals(room)) {
            throw forged("a link of room " + link.content().room() + " was sent.");
        }
        return ChainRoomId.hasForm(room) ? ChainRules.create(link) : ChainRules.adopt(link);
    }

    private ClientException refusal(RoomLink link, LinkOutcome outcome) {
        if (outcome instanceof LinkOutcome.Forked fork) {
            return new RoomForkedException(fork.known(), fork.other());
        }
        if (outcome instanceof LinkOutcome.Refused refused) {
            return forged("link " + link.number() + " breaks a rule (" + refused.reason() + "). " + refused.detail());
        }
        return forged("link " + link.number() + " was sent a second time.");
    }

    private List<RoomLink> parse(RoomLinks page) {
        List<RoomLink> links = new ArrayList<>();
        for (EncodedLink encoded : page.links()) {
            bytes += encoded.bytes().length;
            if (bytes > maxBytes) {
                throw new UnexpectedAnswerException("the node sent more than " + maxBytes
                        + " bytes of links of room " + room
                        + " at once: try again to continue after the verified links");
            }
            links.add(parse(encoded));
        }
        return links;
    }

    private RoomLink parse(EncodedLink encoded) {
        try {
            return RoomLink.parse(encoded).requireKnownRules();
        } catch (MalformedException e) {
            throw new UnexpectedAnswerException(
                    "the node sent a link of room " + room + " that this version cannot read (" + e.getMessage()
                            + "): do the node and the room's owners use the same version of unibus?",
                    e);
        }
    }

    private RoomForgedException forged(String what) {
        return new RoomForgedException(room, what);
    }
}
