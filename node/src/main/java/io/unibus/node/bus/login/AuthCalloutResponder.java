package io.unibus.node.bus.login;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.NKey;
import io.nats.client.support.JwtUtils;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.system.RelayedConnections;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the child's authorization callout: asks a {@link LoginPolicy} whether a client may log in to the account of
 * the peers. In a cluster each node receives the requests of all servers, and answers only those of its own child.
 *
 * <p>Source of the message forms: the NATS documentation of the authorization callout, version 2 of its claims.
 */
public final class AuthCalloutResponder {
    /** The subject on which the server publishes its requests, in the account that its configuration names. */
    private static final String SUBJECT = "$SYS.REQ.USER.AUTH";

    private static final Logger log = LoggerFactory.getLogger(AuthCalloutResponder.class);

    private final NKey signer;
    private final String issuer;
    private final InstantSource clock;
    private final String account;
    private final String user;
    private final LoginPolicy policy;
    private final RelayedConnections relayed;
    private final Consumer<AuthRequest> admitted;

    /**
     * @param account the account that admitted clients belong to
     * @param user the name of a configured user of that account; without one, a reload of the configuration would close
     *     the connections
     * @param admitted receives each login that is allowed, before the server does; must not block
     */
    public AuthCalloutResponder(
            BusKeys issuer,
            InstantSource clock,
            String account,
            String user,
            LoginPolicy policy,
            RelayedConnections relayed,
            Consumer<AuthRequest> admitted) {
        this.admitted = admitted;
        this.signer = issuer.asAccountKey();
        this.issuer = issuer.publicKey();
        this.clock = clock;
        this.account = account;
        this.user = user;
        this.policy = policy;
        this.relayed = relayed;
    }

    /** Answers requests on a thread of the connection, until the connection is closed. */
    public void serve(Connection connection) {
        Dispatcher dispatcher = connection.createDispatcher(message -> answer(connection, message));
        dispatcher.subscribe(SUBJECT);
    }

    private void answer(Connection connection, Message message) {
        try {
            AuthRequest request = AuthRequest.parse(message.getData(), relayed);
            if (request.connection()
                    .serverId()
                    .equals(connection.getServerInfo().getServerId())) {
                policy.decide(request, new SignedReply(connection, request, message.getReplyTo()));
            } else {
                policy.recordRemote(request);
            }
        } catch (MalformedException e) {
            log.error("a login to the bus could not be decided: {}", e.getMessage());
        }
    }

    private String issueJwt(String subject, String name, String audience, String claims) {
        try {
            return JwtUtils.issueJWT(
                    signer, subject, name, null, clock.instant().getEpochSecond(), issuer, audience, () -> claims);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("a key in memory can always sign", e);
        }
    }

    /** Signs and publishes the answer. */
    private final class SignedReply implements AuthReply {
        private final Connection connection;
        private final AuthRequest request;
        private final String replyTo;

        SignedReply(Connection connection, AuthRequest request, String replyTo) {
            this.connection = connection;
            this.request = request;
            this.replyTo = replyTo;
        }

        @Override
        public void allow(BusPermissions permissions) {
            admitted.accept(request);
            String jwt = issueJwt(request.userKey(), user, account, permissions.toJson());
            publish("jwt", jwt);
        }

        @Override
        public void refuse(String reason) {
            publish("error", reason);
        }

        private void publish(String field, String value) {
            byte[] claims = JsonWriter.object(json -> {
                json.field(field, value);
                json.field("type", "authorization_response");
                json.field("version", 2);
            });
            String answer = issueJwt(
                    request.userKey(),
                    request.userKey(),
                    request.connection().serverId(),
                    new String(claims, StandardCharsets.UTF_8));
            try {
                connection.publish(replyTo, answer.getBytes(StandardCharsets.US_ASCII));
            } catch (IllegalStateException e) {
                log.debug("a login could not be answered any more: {}", e.getMessage());
            }
        }
    }
}
