package io.unibus.client.internal.queue.question;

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

/** Finds the members that a question allows. It believes only the names that an owner has signed into the room's chain. */
public final class AllowedMembers {
    private AllowedMembers() {}

    /** Returns their endpoints, or fails the job. */
    public static List<Endpoint> of(JobQuestion question, QueueHost host) {
        return question.allowed().stream()
                .map(member -> asEndpoint(member).orElseGet(() -> byName(member, question, host)))
                .toList();
    }

    private static Optional<Endpoint> asEndpoint(String member) {
        try {
            return Optional.of(Endpoint.parse(member));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private static Endpoint byName(String name, JobQuestion question, QueueHost host) {
        if (named(name, host).size() != 1) { // the members may have just changed
            boolean unused = host.epochs()
                    .fetchLink(
                            host.epochs().sealingState().head().number() + 1,
                            host.runtime().nanoTime());
        }
        List<Endpoint> found = named(name, host);
        if (found.size() != 1) {
            throw JobFailureException.permanent(
                    "invalid-question",
                    "the question '" + question.name() + "' allows '" + name + "', but "
                            + (found.isEmpty() ? "no member has" : found.size() + " members have")
                            + " that name: give a name or an endpoint from `unibus room verify`, and retry the job");
        }
        return found.get(0);
    }

    private static List<Endpoint> named(String name, QueueHost host) {
        Optional<String> wanted = Optional.of(Normalizer.normalize(name, Normalizer.Form.NFC));
        return host.epochs().sealingState().members().values().stream()
                .filter(member -> member.name().map(MemberName::value).equals(wanted))
                .map(ChainMember::endpoint)
                .toList();
    }
}
