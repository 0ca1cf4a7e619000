package io.unibus.client.internal.queue.question;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobQuestion;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.MemberName;
import java.text.Normalizer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the members that a question allows. It believes only the names that an owner has signed into the room's chain. */
public final class AllowedMembers {
    private AllowedMembers() {}

    /** Returns their endpoints, or fails the job. */
    public static List<Endpoint> of(JobQuestion question, QueueHost host) {
        return question.allowed().stream()
                .map(member -> asEndpoint(member).orElseGet(() -> byName(member, question, host)))
                .toList();
    }

    /** Returns their present endpoints. A name of no or several members keeps its old one, so that the others can still answer. */
    public static List<Endpoint> renewed(StoredQuestion question, QueueHost host) {
        List<String> allowed = question.terms().allowed();
        return IntStream.range(0, allowed.size())
                .mapToObj(i -> {
                    List<Endpoint> found = named(allowed.get(i), host);
                    return found.size() == 1 ? found.get(0) : question.heard().get(i);
                })
                .toList();
    }

    /** Refuses to have a question asked anew if a name would keep an old key beside a new one, or if nobody could answer. */
    static void requireRenewable(StoredQuestion question, QueueHost host) {
        List<String> allowed = question.terms().allowed();
        for (String name : allowed) {
            if (asEndpoint(name).isEmpty() && lookUp(name, host).size() > 1) {
                throw new ProblemException(
                        409,
                        "invalid-question",
                        "Several members have the name '" + name
                                + "', which the question allows. Remove the old one first; `unibus room verify` lists them.");
            }
        }
        if (!allowed.isEmpty()
                && renewed(question, host).stream()
                        .allMatch(
                                key -> host.epochs().sealingState().member(key).isEmpty())) {
            throw new ProblemException(
                    409,
                    "invalid-question",
                    "Nobody whom the question allows is a member. First invite one of: " + String.join(", ", allowed)
                            + ".");
        }
    }

    private static Optional<Endpoint> asEndpoint(String member) {
        try {
            return Optional.of(Endpoint.parse(member));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private static Endpoint byName(String name, JobQuestion question, QueueHost host) {
        List<Endpoint> found = lookUp(name, host);
        if (found.size() != 1) {
            throw JobFailureException.permanent(
                    "invalid-question",
                    "the question '" + question.name() + "' allows '" + name + "', but "
                            + (found.isEmpty() ? "no member has" : found.size() + " members have")
                            + " that name: give a name or an endpoint from `unibus room verify`, and retry the job");
        }
        return found.get(0);
    }

    private static List<Endpoint> lookUp(String name, QueueHost host) {
        if (named(name, host).size() != 1) { // the members may have just changed
            host.epochs()
                    .fetchLink(
                            host.epochs().sealingState().head().number() + 1,
                            host.runtime().nanoTime());
        }
        return named(name, host);
    }

    private static List<Endpoint> named(String name, QueueHost host) {
        Optional<String> wanted = Optional.of(Normalizer.normalize(name, Normalizer.Form.NFC));
        return host.epochs().sealingState().members().values().stream()
                .filter(member -> member.name().map(MemberName::value).equals(wanted))
                .map(ChainMember::endpoint)
                .toList();
    }
}
