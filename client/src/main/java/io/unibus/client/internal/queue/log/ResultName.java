package io.unibus.client.internal.queue.log;

import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.message.MessageLimits;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of a result's file, which its worker signs. It tells of the job when the log no longer does. */
public record ResultName(String service, BinaryId job, int attempt, Endpoint submitter) {
    private static final Pattern FORM = Pattern.compile("result of (\\S+) job (\\S+), attempt (\\d{1,9}), for (\\S+)");

    /** Returns empty for any other name, such as those that release 0.3.0 gives. */
    public static Optional<ResultName> of(StoredFile file) {
        try {
            return Optional.of(FORM.matcher(file.name()))
                    .filter(Matcher::matches)
                    .map(name -> new ResultName(
                            MessageLimits.requireService(name.group(1)),
                            BinaryId.parse(name.group(2)),
                            Integer.parseInt(name.group(3)),
                            Endpoint.parse(name.group(4))));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public String text() {
        return "result of " + service + " job " + job + ", attempt " + attempt + ", for " + submitter.nkey();
    }
}
