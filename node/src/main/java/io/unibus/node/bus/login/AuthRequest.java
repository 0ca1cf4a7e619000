package io.unibus.node.bus.login;

import io.nats.client.support.JwtUtils;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.node.bus.system.RelayedConnections;
import io.unibus.node.control.DenialReason;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.EndpointSignatures;
import io.unibus.protocol.GrantRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A server's request to decide whether a client may log in, or stay logged in after a reload of the configuration.
 *
 * <p>Source of the form: the NATS documentation of the authorization callout, version 2 of its claims.
 *
 * @param serverName the name of the server, which is that of its node
 * @param userKey the user key that the server has generated for the answer
 * @param host the client's address, also if this node relays its connection
 * @param user the user name that the client sent; after a reload, the name in the previous answer, {@link #PEER}
 * @param nkey the public key that the client claims to have; empty after a reload
 * @param signature the client's signature of {@code nonce}, in standard or URL-safe base64
 * @param namedRooms the rooms that the client wants; empty if it wants all, and after a reload
 */
public record AuthRequest(
        ConnectionId connection,
        String serverName,
        String userKey,
        String host,
        Optional<String> user,
        Optional<String> nkey,
        Optional<String> signature,
        Optional<String> nonce,
        Optional<List<RoomId>> namedRooms) {

    /** The user name of all peers on the server. Its password matches nothing, so nobody can log in with it. */
    public static final String PEER = "peer";

    /**
     * Parses a request.
     *
     * @throws MalformedException when it is not an authorization request
     */
    static AuthRequest parse(byte[] data, RelayedConnections relayed) {
        try {
            Optional<JsonObject> nats = claimsOf(data).object("nats");
            Optional<JsonObject> client = nats.flatMap(it -> it.object("client_info"));
            Optional<JsonObject> options = nats.flatMap(it -> it.object("connect_opts"));
            Optional<JsonObject> server = nats.flatMap(it -> it.object("server_id"));
            ConnectionId id = new ConnectionId(
                    required(server, "id"),
                    client.flatMap(it -> it.number("id")).orElse(0L));
            return new AuthRequest(
                    id,
                    text(server, "name").orElse(""),
                    required(nats, "user_nkey"),
                    relayed.addressOf(id)
                            .map(InetAddress::getHostAddress)
                            .or(() -> text(client, "host"))
                            .orElse(""),
                    text(options, "user"),
                    text(options, "nkey"),
                    text(options, "sig"),
                    text(client, "nonce"),
                    text(options, "auth_token").flatMap(GrantRequest::roomsOfToken));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new MalformedException("request", "the server's request is no JWT");
        }
    }

    private static JsonObject claimsOf(byte[] jwt) {
        String body = JwtUtils.getClaimBody(new String(jwt, StandardCharsets.US_ASCII));
        return JsonObject.parseAnswer(body.getBytes(StandardCharsets.UTF_8));
    }

    private static String required(Optional<JsonObject> object, String name) {
        return text(object, name)
                .orElseThrow(() -> new MalformedException("request", "the server's request has no " + name));
    }

    private static Optional<String> text(Optional<JsonObject> object, String name) {
        return object.flatMap(it -> it.string(name)).filter(text -> !text.isEmpty());
    }

    /** Returns a copy that is small enough to be kept: who has logged in from where, with the proof. */
    public AuthRequest withoutOptions() {
        return new AuthRequest(connection, "", "", host, Optional.empty(), nkey, signature, nonce, Optional.empty());
    }

    /** Returns whether the server may be asking again about a connection that was admitted before. */
    boolean mayBeReauthentication() {
        return nkey.isEmpty() && user.filter(PEER::equals).isPresent();
    }

    /**
     * Returns the endpoint that the client claims to be, proven or not; empty when it names none.
     *
     * @throws MalformedException when it is not an endpoint
     */
    public Optional<Endpoint> endpoint() {
        return nkey.map(Endpoint::new);
    }

    /** Returns why the signature does not prove that the client is {@code endpoint}; empty when it does. */
    public Optional<DenialReason> findSignatureDenial(Endpoint endpoint) {
        return nonce.isPresent() && signature.isPresent() && isSigned(endpoint, nonce.get(), signature.get())
                ? Optional.empty()
                : Optional.of(DenialReason.SIGNATURE_WRONG);
    }

    /**
     * Returns whether a signature is valid. It may be in standard or URL-safe base64, with or without padding, as
     * clients differ.
     */
    static boolean isSigned(Endpoint endpoint, String nonce, String signature) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder()
                    .decode(signature.replace('-', '+').replace('_', '/').replace("=", ""));
        } catch (IllegalArgumentException e) {
            return false;
        }
        byte[] message = nonce.getBytes(StandardCharsets.US_ASCII);
        return EndpointSignatures.isValid(endpoint, message, bytes);
    }

    /** Returns the connection only: the other fields may contain a password. */
    @Override
    public String toString() {
        return "AuthRequest[" + connection + "]";
    }
}
