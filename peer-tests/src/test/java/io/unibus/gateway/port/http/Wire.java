package io.unibus.gateway.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A socket on which a test plays a client or a server. In its texts, {@code |} stands for CR LF. */
record Wire(Socket socket) {
    Wire send(String text) throws IOException {
        socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    /** Sends the head of a request, such as {@code GET /}, for the host {@code localhost:1}. */
    Wire request(String line, String... headers) throws IOException {
        return send(line + " HTTP/1.1|Host: localhost:1|"
                + Stream.of(headers).map(header -> header + "|").collect(Collectors.joining()) + "|");
    }

    Wire post(String path, String body, String... headers) throws IOException {
        return request(
                        "POST " + path,
                        Stream.concat(Stream.of(headers), Stream.of("Content-Length: " + body.length()))
                                .toArray(String[]::new))
                .send(body);
    }

    /** Sends a response of status 200, and closes. */
    void answer(String body) throws IOException {
        send("HTTP/1.1 200 OK|Content-Length: " + body.length() + "||" + body)
                .socket
                .close();
    }

    String until(String end) throws IOException {
        String text = "";
        while (!text.endsWith(end)) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the byte after '%s'", text).isNotNegative();
            text = (text + (char) next).replace("\r\n", "|");
        }
        return text;
    }

    String head() throws IOException {
        return until("||");
    }

    /** Reads a head, and as many bytes as its {@code Content-Length} says. */
    String message() throws IOException {
        String head = head();
        Matcher length = Pattern.compile("Content-Length: (\\d+)").matcher(head);
        return head
                + new String(
                        socket.getInputStream().readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0),
                        StandardCharsets.ISO_8859_1);
    }

    String rest() throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    /** Waits until the other side has closed or reset the connection. */
    void awaitEnd() throws IOException {
        try {
            rest();
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
    }
}
