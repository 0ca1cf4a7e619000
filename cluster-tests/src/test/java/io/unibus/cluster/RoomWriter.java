package io.unibus.cluster;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainRoomId;
import io.unibus.protocol.chain.CreationNonce;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Changes rooms, and adds each change with its outcome to the room's ledger. The methods throw what
 * {@link ClusterClient#ask} throws, but return {@code false} when the outcome stayed unknown. Refusals are added too,
 * also those of a node that was unavailable at the time; what reached no node is not. A change follows the chain as
 * this writer has last read or changed it. Used by one thread.
 */
public final class RoomWriter {
    private final ClusterClient client;
    private final Ledgers ledgers;
    private final Random random;
    private final LinkMaker links;
    private final ClientChains chains;
    private final Map<RoomId, CreationNonce> nonces = new HashMap<>();

    public RoomWriter(ClusterClient client, Ledgers ledgers, Random random) {
        this.client = client;
        this.ledgers = ledgers;
        this.random = random;
        this.links = new LinkMaker(client.identity(), random);
        this.chains = new ClientChains(client);
    }

    /** Returns the id of a room that only this writer can create. */
    public RoomId freshId() {
        CreationNonce nonce = links.freshNonce();
        RoomId id = ChainRoomId.derive(client.caller(), nonce);
        nonces.put(id, nonce);
        return id;
    }

    /** @param id an id from {@link #freshId} */
    public boolean create(RoomId id, Optional<Subject> subject) {
        CreationNonce nonce = Optional.ofNullable(nonces.get(id)).orElseThrow();
        RoomChange change = links.create(nonce, subject, key(1, client.caller()));
        CreateRoomRequest request =
                new CreateRoomRequest(Optional.of(id), subject, RoomPolicy.DEFAULT, change.keys(), linkOf(change));
        try {
            client.ask("create", id, node -> node.createRoom(request));
        } catch (OutcomeUnknownException e) {
            ledgers.open(id).add(change.unanswered());
            return false;
        } catch (ProblemException e) {
            ledgers.addRefused(id, change.refused(answerOf(e)));
            throw e;
        }
        ledgers.open(id).add(change);
        chains.add(change.link());
        return true;
    }

    /** Reads the links that others have added to the chain of a room. */
    public void readChain(RoomId id) {
        chains.read(id);
    }

    public boolean invite(RoomId id, long epoch, Endpoint endpoint, MemberRole role) {
        SealedKey key = key(epoch, endpoint);
        RoomChange change = links.invite(chains.seen(id), epoch, endpoint, role, key);
        InviteRequest request = new InviteRequest(endpoint, role, new Epoch(epoch), Optional.of(key), linkOf(change));
        return change(id, change, "invite", node -> node.invite(id, request));
    }

    boolean remove(RoomId id, Endpoint endpoint) {
        RoomChange change = links.remove(chains.seen(id), endpoint);
        RemoveMemberRequest request = new RemoveMemberRequest(linkOf(change));
        return change(id, change, "remove", node -> {
            node.removeMember(id, endpoint, request);
            return true;
        });
    }

    /** Begins {@code epoch} with new keys for those who remain, and removes those who leave. */
    public boolean rekey(RoomId id, long epoch, Collection<Endpoint> remaining, Collection<Endpoint> leaving) {
        Map<Endpoint, SealedKey> keys =
                remaining.stream().collect(Collectors.toMap(Function.identity(), member -> key(epoch, member)));
        RoomChange change = links.rekey(chains.seen(id), epoch, keys, leaving);
        RekeyRequest request = new RekeyRequest(new Epoch(epoch), keys, leaving, linkOf(change));
        return change(id, change, "rekey", node -> node.rekey(id, request));
    }

    private <T> boolean change(RoomId id, RoomChange change, String name, Function<ControlPlaneClient, T> request) {
        try {
            client.ask(name, id, request);
        } catch (OutcomeUnknownException e) {
            ledgers.await(id).add(change.unanswered());
            return false;
        } catch (ProblemException e) {
            ledgers.await(id).add(change.refused(answerOf(e)));
            throw e;
        }
        ledgers.await(id).add(change);
        chains.add(change.link());
        return true;
    }

    private static Optional<EncodedLink> linkOf(RoomChange change) {
        return Optional.of(change.link().encoded());
    }

    private static String answerOf(ProblemException e) {
        return e.status() + " " + e.code();
    }

    private SealedKey key(long epoch, Endpoint recipient) {
        return FakeKey.of(client.caller(), epoch, recipient, random);
    }
}
