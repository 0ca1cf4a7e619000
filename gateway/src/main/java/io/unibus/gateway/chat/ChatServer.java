package io.unibus.gateway.chat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.loopback.BearerToken;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.loopback.LoopbackServer;
import java.io.IOException;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Serves the room page, and a gateway to it. Thread-safe.
 *
 * <p>The page trades the token of its link, once, for the key that all further requests need. It keeps that in the
 * storage of its origin, since a cookie would go to every port of this machine. Each tab reads one {@link PageFeed}.
 */
public final class ChatServer implements LoopbackServer.Handler {
    /** The limits of the server that this handler needs. */
    public static final LoopbackServer.Limits LIMITS = LoopbackServer.Limits.ofBody(8 << 20);

    /** Leaves two of a browser's six connections to an origin for requests. */
    private static final int MOST_FEEDS = 4;

    private static final String FEED = "/api/feed";

    private final Gateway gateway;
    private final EventJournal journal;
    private final String token = BearerToken.random();
    private final String key = BearerToken.random();
    private final AtomicBoolean isTokenUsed = new AtomicBoolean();
    private final Deque<PageFeed> feeds = new ConcurrentLinkedDeque<>();

    /** @param journal gets the events of that gateway */
    public ChatServer(Gateway gateway, EventJournal journal) {
        this.gateway = gateway;
        this.journal = journal;
    }

    /** Returns the link that works once. Its secret is in the fragment, which browsers do not send. */
    public String link(String serverUrl, Optional<String> roomId) {
        return serverUrl + "/#token=" + token + roomId.map(id -> "&room=" + id).orElse("");
    }

    @Override
    public void handle(Exchange exchange) throws IOException, InterruptedException {
        PageFiles.protect(exchange);
        String route = exchange.method() + " " + exchange.path();
        if (route.equals("POST /api/login")) {
            logIn(exchange);
        } else if (route.equals("GET " + FEED)) {
            require(key, exchange);
            feed(exchange);
        } else if (route.equals("POST " + FEED)) {
            require(key, exchange);
            request(exchange);
        } else {
            PageFiles.serve(exchange);
        }
    }

    private static void require(String secret, Exchange exchange) {
        try {
            new BearerToken(secret).check(exchange);
        } catch (HttpProblem wrong) {
            throw new HttpProblem(401, "unauthorized", "Open the link that `unibus chat` has printed.");
        }
    }

    private void logIn(Exchange exchange) throws IOException {
        require(token, exchange);
        if (isTokenUsed.getAndSet(true)) {
            throw new HttpProblem(401, "link-used", "The link has been used: start `unibus chat` again.");
        }
        exchange.respond(
                200,
                "application/json",
                Json.object().with("key", key).toString().getBytes(UTF_8));
    }

    private void feed(Exchange exchange) throws IOException, InterruptedException {
        try (PageFeed feed = new PageFeed(gateway)) {
            synchronized (feeds) {
                feeds.add(feed);
                if (feeds.size() > MOST_FEEDS) {
                    Optional.ofNullable(feeds.poll()).ifPresent(PageFeed::displace);
                }
            }
            Runnable unwatch = journal.watch(feed::tell);
            try {
                feed.writeTo(exchange);
            } finally {
                unwatch.run();
                feeds.remove(feed);
            }
        }
    }

    private void request(Exchange exchange) throws IOException {
        PageFeed feed = feeds.stream()
                .filter(open -> open.name().equals(exchange.query()))
                .findFirst()
                .orElseThrow(() -> new HttpProblem(404, "unknown-feed", "That feed has ended: open another."));
        feed.request(exchange.body().readAllBytes());
        exchange.respond(204);
    }
}
