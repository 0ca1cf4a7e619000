package io.unibus.gateway.port.a2a;

import io.unibus.gateway.forward.ForwardResponse;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.MalformedJsonException;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.port.http.ExposedRequest;
import io.unibus.gateway.port.http.RequestHead;
import io.unibus.gateway.port.http.TargetServer;
import io.unibus.gateway.thread.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fetches the cards of an agent, for callers and for the description of the port. Thread-safe. */
public final class AgentCards {
    private static final String WELL_KNOWN = "/.well-known/agent-card.json";
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_REDIRECTS = 5;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final int DESCRIPTION_LENGTH = 256;
    private static final Duration DESCRIPTION_LIMIT = Duration.ofSeconds(10);

    /** The headers with which the agent might send less than the whole card in plain JSON. */
    private static final Pattern PARTIAL = Pattern.compile("(?i)accept-encoding|range|if-.*");

    /** The headers that hold only for the agent's own card. The address of a listener may soon serve another agent. */
    private static final Pattern OUTDATED = Pattern.compile(
            "(?i)etag|last-modified|cache-control|expires|accept-ranges|content-(md5|location)|.*digest|signature.*");

    private final TargetServer server;
    private final Consumer<String> log;
    private final AtomicBoolean hasDroppedSignatures = new AtomicBoolean();

    public AgentCards(TargetServer server, Consumer<String> log) {
        this.server = server;
        this.log = log;
    }

    /** Returns the agent's description, cut to the length that a service can have. If there is no card, it logs why and returns "". */
    public String description() {
        FutureTask<String> fetch = new FutureTask<>(this::fetchDescription);
        DaemonThreads.start("agent-card", fetch);
        try {
            return shorten(fetch.get(DESCRIPTION_LIMIT.toSeconds(), TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException e) {
            log.accept("cannot read the agent's card at " + server.prefix() + WELL_KNOWN + " ("
                    + (e.getCause() == null
                            ? "it did not come in time"
                            : e.getCause().getMessage())
                    + "), so `unibus who` shows no description: check the URL, and start the agent first");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            fetch.cancel(true);
        }
        return "";
    }

    private String fetchDescription() throws IOException {
        try (ForwardResponse response = follow(
                server.prefix() + WELL_KNOWN,
                target -> server.get(target, List.of(new HttpField("A2A-Version", "1.0"))))) {
            if (response.status() != 200) {
                throw new IOException("the status is " + response.status());
            }
            return objectOf(Json.parse(read(response))).requiredText("description");
        }
    }

    private static String shorten(String description) {
        String line = description.strip().replaceAll("\\s+", " ");
        int end = DESCRIPTION_LENGTH - 1;
        return line.length() <= end + 1
                ? line
                : line.substring(0, Character.isLowSurrogate(line.charAt(end)) ? end - 1 : end) + "…";
    }

    /** Responds to a request for a card. The well-known path also works without the path of the target. */
    void respond(ExposedRequest request, RequestHead head, InputStream body, boolean isRpc)
            throws IOException, InterruptedException {
        List<HttpField> fields = without(PARTIAL, head.fields());
        fields.add(new HttpField("Accept-Encoding", "identity"));
        String first = (head.path().equals(WELL_KNOWN) ? server.prefix() : "") + head.target();
        String method = head.method().equals("HEAD") ? "GET" : head.method();
        CardFetch fetch = target ->
                request.send(new RequestHead(method, target, fields, head.length(), false, head.origin()), body);
        // A caller that follows the redirect of a request with a body sends that body again, which shows what it asks
        // for.
        try (ForwardResponse response = head.length() == 0 ? follow(first, fetch) : fetch.at(first)) {
            if (response.status() == 200) {
                respondRewritten(request, response, isRpc);
            } else {
                request.relay(response);
            }
        } catch (MalformedJsonException e) {
            throw new HttpProblem(
                    502,
                    "bad-card",
                    "The agent's card cannot be used: " + e.getMessage()
                            + ". Give `unibus port expose` the base URL of an agent of A2A 1.0.");
        }
    }

    private interface CardFetch {
        ForwardResponse at(String target) throws IOException;
    }

    /** Follows redirects here, since the caller's request for the new path would not be recognised as one for a card. */
    private ForwardResponse follow(String first, CardFetch fetch) throws IOException {
        String target = first;
        for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
            ForwardResponse response = fetch.at(target);
            if (!REDIRECTS.contains(response.status())) {
                return response;
            }
            try (response) {
                target = server.redirectTarget(
                                target, response.field("location").orElse(""))
                        .orElseThrow(() -> new MalformedJsonException("a redirect leads out of the exposed URL"));
            }
        }
        throw new MalformedJsonException("it is behind more than " + MAX_REDIRECTS + " redirects");
    }

    private void respondRewritten(ExposedRequest request, ForwardResponse response, boolean isRpc) throws IOException {
        byte[] bytes = read(response);
        Json original = Json.parse(bytes);
        String listener = request.head().origin();
        Json rewritten = isRpc ? rewriteResult(original, listener) : rewrite(objectOf(original), listener);
        byte[] card = rewritten.equals(original) ? bytes : rewritten.toBytes();
        String tag = "\"" + UUID.nameUUIDFromBytes(card) + "\"";
        List<HttpField> fields = without(OUTDATED, response.fields());
        fields.add(new HttpField("ETag", tag));
        fields.add(new HttpField(
                "Cache-Control",
                response.field("cache-control")
                        .filter(rule -> rule.contains("no-store"))
                        .orElse("private, no-cache")));
        boolean isKnown =
                !isRpc && request.head().field("if-none-match").orElse("").contains(tag);
        request.respond(isKnown ? 304 : 200, fields, card);
    }

    private Json rewriteResult(Json response, String listener) {
        if (response instanceof Json.Array batch) {
            return Json.array(batch.values().stream()
                    .map(each -> rewriteResult(each, listener))
                    .toList());
        }
        JsonMap envelope = objectOf(response);
        return envelope.object("result")
                .filter(result -> Stream.of("supportedInterfaces", "url").anyMatch(result.fields()::containsKey))
                .map(card -> envelope.with("result", rewrite(card, listener)))
                .orElse(envelope);
    }

    private JsonMap rewrite(JsonMap card, String listener) {
        JsonMap rewritten = new CardRewriter(server, listener, card).rewrite();
        if (!rewritten.array("signatures").equals(card.array("signatures")) && !hasDroppedSignatures.getAndSet(true)) {
            log.accept("dropped the signatures of the agent's card, since they do not fit the card that callers get");
        }
        return rewritten;
    }

    private static byte[] read(ForwardResponse response) throws IOException {
        byte[] bytes = response.body().readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new MalformedJsonException("it has more than " + MAX_BYTES + " bytes");
        }
        return bytes;
    }

    private static JsonMap objectOf(Json value) {
        if (value instanceof JsonMap object) {
            return object;
        }
        throw new MalformedJsonException("it is not a JSON object");
    }

    private static List<HttpField> without(Pattern names, List<HttpField> fields) {
        return fields.stream()
                .filter(field -> !names.matcher(field.name()).matches())
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
