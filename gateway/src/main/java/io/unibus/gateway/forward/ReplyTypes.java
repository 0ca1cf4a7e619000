package io.unibus.gateway.forward;

import io.unibus.protocol.frame.MessageType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts between the head of a response and the type of the parts of a reply. A status outside 2xx is a parameter of the type,
 * as in {@code application/json;http-status=429}. So it arrives with the first byte, and callers that ignore it see only the body.
 */
public final class ReplyTypes {
    private static final String STATUS_PARAMETER = ";http-status=";
    private static final Pattern STATUS = Pattern.compile("(?<=.)" + STATUS_PARAMETER + "([3-9]\\d\\d)$");
    private static final Pattern MEDIA_TYPE = Pattern.compile("[!-~]+/[!-~]+");
    private static final Pattern PLAIN_TEXT = Pattern.compile("(?i)text/plain;charset=\"?utf-8\"?");

    private ReplyTypes() {}

    /** Returns the type for a response. A media type that does not fit loses its parameters, or else becomes that of bytes. */
    public static MessageType of(int status, Optional<String> contentType) {
        String suffix = status / 100 == 2 ? "" : STATUS_PARAMETER + status;
        List<String> pieces = Arrays.stream(contentType.orElse("").split(";", -1))
                .map(String::strip)
                .toList();
        String type = Stream.of(String.join(";", pieces), pieces.get(0))
                .filter(text -> text.length() + suffix.length() <= MessageType.MAX_LENGTH)
                .filter(text -> MEDIA_TYPE.matcher(text).matches() && !text.contains(STATUS_PARAMETER))
                .filter(text -> !PLAIN_TEXT.matcher(text).matches())
                .findFirst()
                .orElse(MessageType.BYTES.value());
        return new MessageType(type + suffix);
    }

    /** Returns the code with which a call fails after a response with this status. */
    public static String failureCode(int status) {
        return "http-" + status;
    }

    /** Returns the code of the failure that follows parts of this type; empty if the type has no status. */
    public static Optional<String> announcedFailure(MessageType type) {
        return STATUS.matcher(type.value())
                .results()
                .findFirst()
                .map(status -> failureCode(Integer.parseInt(status.group(1))));
    }

    /** Returns the value of {@code Content-Type} for parts of this type. */
    public static String contentType(MessageType type) {
        String plain = STATUS.matcher(type.value()).replaceFirst("");
        return plain.equals(MessageType.TEXT.value()) ? plain + "; charset=utf-8" : plain;
    }
}
