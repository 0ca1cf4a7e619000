package io.unibus.node.cli.operator;

import io.unibus.cli.invite.LocalInvitations;
import io.unibus.cli.options.NodeAddress;
import io.unibus.cli.options.NodeChoice;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.internal.invitation.InvitationStates;
import io.unibus.client.internal.token.BusAddress;
import io.unibus.client.internal.token.InvitationToken;
import io.unibus.client.internal.token.InviterAddress;
import io.unibus.client.invitation.InvitationInfo;
import io.unibus.client.invitation.InvitationRequest;
import io.unibus.client.invitation.InvitationString;
import io.unibus.client.invitation.NewInvitation;
import io.unibus.node.audit.AskedChange;
import io.unibus.node.host.DataDirectory;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.Outcome;
import io.unibus.store.UserStore;
import io.unibus.store.invitation.InvitationRegistry;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The invitations in the store of a node on this host. Those that the host makes lead to no room. */
public final class HostInvitations implements LocalInvitations {

    private final NodeChoice choice;
    private final HostAllowlist store;

    public HostInvitations(NodeChoice choice, PrintWriter err) {
        this.choice = choice;
        this.store = new HostAllowlist(choice, err);
    }

    @Override
    public NewInvitation create(InvitationRequest request) {
        Path directory = choice.directory().toAbsolutePath().normalize();
        store.awaitNode(directory);
        DataDirectory.RunningNode node = DataDirectory.findRunning(directory)
                .orElseThrow(() -> new FatalException(
                        ExitCode.UNAVAILABLE,
                        "there is no identity to invite as, and no node runs in " + directory + " that this user may"
                                + " read: on a node's host, start it and name its directory with --data-dir; elsewhere,"
                                + " run `unibus join` first, or give --profile"));
        InvitationToken token = InvitationToken.generate(
                addressOf(node, request), Optional.empty(), Instant.now().plus(request.lifetime()));
        InvitationString string = InvitationString.parse(token.text());
        InvitationTerms terms = new InvitationTerms(
                token.id(),
                Optional.empty(),
                Optional.of(request.handle()),
                request.role(),
                request.uses(),
                token.expiresAt());
        return new NewInvitation(
                string,
                change(AskedChange.ofInvitation(terms), registry -> registry.register(terms, Optional.empty())));
    }

    private BusAddress addressOf(DataDirectory.RunningNode node, InvitationRequest request) {
        NodeAddress own = NodeAddress.ofHost(node.http(), node.admin(), node.certificates());
        List<X509Certificate> authorities =
                request.urls().isEmpty() && request.authorities().isEmpty()
                        ? choice.authorities(Optional.empty(), own)
                        : request.authorities();
        BusAddress address = new InviterAddress(List.of(own.publicUrl()), own.trust(), List.of())
                .forJoiners(() -> listedBy(own), request.urls(), authorities);
        List<URI> remote = address.urls().stream()
                .filter(url -> !request.urls().isEmpty() || !BusAddress.isLoopback(url))
                .toList();
        return remote.isEmpty() ? address : new BusAddress(remote, address.pin());
    }

    private static List<URI> listedBy(NodeAddress own) {
        byte[] status = own.statusClient().status();
        return JsonObject.parseAnswer(status).strings("urls").stream()
                .map(URI::create)
                .toList();
    }

    @Override
    public List<InvitationInfo> list() {
        return store.onStore(false, users -> registryOf(users).all()).stream()
                .map(registered -> InvitationStates.info(registered, Instant.now()))
                .sorted(Comparator.comparing(info -> info.terms().expiresAt()))
                .toList();
    }

    @Override
    public InvitationInfo revoke(InvitationId id) {
        return change(
                AskedChange.ofInvitationEnd(id, InvitationStatus.REVOKED),
                registry -> registry.end(id, InvitationStatus.REVOKED));
    }

    private InvitationInfo change(
            AskedChange asked, Function<InvitationRegistry, Outcome<RegisteredInvitation>> change) {
        return InvitationStates.info(
                store.onStore(false, users -> store.changeWithAudit(asked, () -> change.apply(registryOf(users)))),
                Instant.now());
    }

    private static InvitationRegistry registryOf(UserStore users) {
        return new InvitationRegistry(users, Clock.systemUTC());
    }
}
