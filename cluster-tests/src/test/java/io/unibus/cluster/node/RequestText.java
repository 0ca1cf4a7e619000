package io.unibus.cluster.node;

import java.util.ArrayList;
import java.util.List;

/**
 * An HTTP request as text, in which each character stands for one byte. Nothing in it need be valid.
 *
 * @param fields the lines of the head after the first, without that of the length
 */
record RequestText(String method, String target, List<String> fields, String body) {
    RequestText {
        fields = List.copyOf(fields);
    }

    RequestText withMethod(String other) {
        return new RequestText(other, target, fields, body);
    }

    RequestText withTarget(String other) {
        return new RequestText(method, other, fields, body);
    }

    RequestText withFields(List<String> others) {
        return new RequestText(method, target, others, body);
    }

    RequestText withField(String field) {
        List<String> more = new ArrayList<>(fields);
        more.add(field);
        return withFields(more);
    }

    RequestText withBody(String other) {
        return new RequestText(method, target, fields, other);
    }

    /** Returns the request as it is sent, with the length of its body. */
    String text() {
        String length = body.isEmpty() ? "" : "Content-Length: " + body.length() + "\r\n";
        return head() + length + "\r\n" + body;
    }

    /** Returns the first line and the fields, without the empty line after them. */
    String head() {
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\n");
        fields.forEach(field -> head.append(field).append("\r\n"));
        return head.toString();
    }
}
