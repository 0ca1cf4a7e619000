package io.unibus.gateway.chat;

import io.unibus.client.file.FileUpload;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.gateway.loopback.OneTimeLink;
import java.io.IOException;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Serves the room page, and a gateway to it. Thread-safe.
 *
 * <p>A {@link OneTimeLink} admits the browser. Each tab reads one {@link PageFeed}.
 */
public final class ChatServer implements LoopbackServer.Handler {
    /** The limits of the server that this handler needs. */
    public static final LoopbackServer.Limits LIMITS = LoopbackServer.Limits.ofBody(FileUpload.MAX_BYTES);

    private static final int REQUEST_BYTES = 8 << 20;

    /** Leaves two of a browser's six connections to an origin for requests. */
    private static final int MAX_FEEDS = 4;

    private static final String FEED = "/api/feed";

    private final Gateway gateway;
    private final EventJournal journal;
    private final OneTimeLink link = new OneTimeLink("unibus chat");
    private final PageDownloads downloads = new PageDownloads();
    private final PageOperations operations = new PageOperations(downloads);
    private final Deque<PageFeed> feeds = new ConcurrentLinkedDeque<>();

    /** @param journal gets the events of that gateway */
    public ChatServer(Gateway gateway, EventJournal journal) {
        this.gateway = gateway;
        this.journal = journal;
    }

    /** Returns the link that works once. Its secret is in the fragment, which browsers do not send. */
    public String link(String serverUrl, Optional<String> roomId) {
        return link.to(serverUrl) + roomId.map(id -> "&room=" + id).orElse("");
    }

    @Override
    public void handle(Exchange exchange) throws IOException, InterruptedException {
        PageFiles.protect(exchange);
        String route = exchange.method() + " " + exchange.path();
        if (route.equals(OneTimeLink.LOGIN)) {
            link.logIn(exchange);
        } else if (route.equals("GET " + FEED)) {
            link.check(exchange);
            feed(exchange);
        } else if (route.equals("POST " + FEED)) {
            link.check(exchange);
            request(exchange);
        } else if (route.equals("POST " + PageUpload.PATH)) {
            link.check(exchange);
            new PageUpload(gateway, exchange).run();
        } else if (route.equals("GET " + PageDownloads.PATH)) {
            downloads.serve(exchange);
        } else {
            PageFiles.serve(exchange);
        }
    }

    private void feed(Exchange exchange) throws IOException, InterruptedException {
        try (PageFeed feed = new PageFeed(gateway, operations)) {
            synchronized (feeds) {
                feeds.add(feed);
                if (feeds.size() > MAX_FEEDS) {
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
        exchange.limitBody(REQUEST_BYTES);
        feed.request(exchange.body().readAllBytes());
        exchange.respond(204);
    }
}
