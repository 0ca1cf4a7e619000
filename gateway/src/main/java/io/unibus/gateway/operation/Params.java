package io.unibus.gateway.operation;

import io.unibus.client.From;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.HistoryPlace;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.MemberRights;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the kinds of fields that several methods have. */
final class Params {
    /** The longest duration, which is far from overflowing in nanoseconds. */
    static final Duration LONGEST = Duration.ofDays(36_500);

    private Params() {}

    static Optional<Duration> duration(JsonMap params, String name) {
        return within(params, name, 0, LONGEST.toMillis()).map(Duration::ofMillis);
    }

    /** Returns a number from 1 to a limit. */
    static Optional<Integer> count(JsonMap params, String name, int most) {
        return within(params, name, 1, most).map(Long::intValue);
    }

    static Optional<Long> within(JsonMap params, String name, long least, long most) {
        Optional<Long> number = params.integer(name);
        if (number.filter(value -> value < least || value > most).isPresent()) {
            boolean hasNoOwnLimit = most == Integer.MAX_VALUE && number.orElseThrow() < least;
            String range = hasNoOwnLimit ? "at least " + least : "from " + least + " to " + most;
            throw GatewayException.invalidParams("the field " + name + " must be " + range);
        }
        return number;
    }

    /** Returns the endpoints of an array. An empty one is not absent: as a filter, it must not come to mean everybody. */
    static Optional<Endpoint[]> endpoints(JsonMap params, String name) {
        return params.get(name)
                .filter(value -> !value.equals(Json.NULL))
                .map(given -> params.texts(name).stream().map(Endpoint::parse).toArray(Endpoint[]::new));
    }

    static void requireArray(JsonMap params, String name) {
        if (!(params.get(name).orElse(Json.NULL) instanceof Json.Array)) {
            throw GatewayException.invalidParams("the field " + name + " must be an array");
        }
    }

    static Endpoint endpoint(JsonMap params) {
        return Endpoint.parse(params.requiredText("endpoint"));
    }

    static Optional<MemberRights> rights(JsonMap params, String name) {
        return params.text(name).map(MemberRights::parse);
    }

    static Optional<MemberName> name(JsonMap params) {
        return params.text("name").map(MemberName::of);
    }

    static ServiceOffer offer(JsonMap params) {
        ServiceOffer offer = ServiceOffer.named(params.requiredText("service"));
        offer = params.text("description").map(offer::description).orElse(offer);
        offer = count(params, "concurrency", Integer.MAX_VALUE)
                .map(offer::concurrency)
                .orElse(offer);
        return endpoints(params, "allow").map(offer::allow).orElse(offer);
    }

    /** Returns where reading begins. A saved reader without a position begins at the beginning by default. */
    static From start(JsonMap params, From otherwise) {
        List<From> given = Stream.of(
                        params.text("from").map(Params::named),
                        HistoryPlace.read(params, "after", Integer.MAX_VALUE)
                                .map(place -> From.after(place.position(), place.index())),
                        duration(params, "ago_ms").map(From::ago))
                .flatMap(Optional::stream)
                .toList();
        if (given.size() > 1) {
            throw GatewayException.invalidParams("give only one of from, after and ago_ms");
        }
        Optional<From> first = given.stream().findFirst();
        From start = params.text("saved")
                .map(name -> From.saved(name).orElse(first.orElse(From.beginning())))
                .orElse(first.orElse(otherwise));
        return duration(params, "max_age_ms").map(start::notOlderThan).orElse(start);
    }

    private static From named(String place) {
        return switch (place) {
            case "now" -> From.now();
            case "beginning" -> From.beginning();
            default -> throw GatewayException.invalidParams("the field from must be now or beginning");
        };
    }
}
