package io.unibus.node.demo;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.testsupport.HangLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class BusTapTest {
    @Test
    void logsInAgainWhenTheServerClosesItsFirstLogin() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            FutureTask<Boolean> serving = new FutureTask<>(() -> {
                server.accept().close();
                try (Socket second = server.accept()) {
                    serve(second);
                }
                return true;
            });
            new Thread(serving, "scripted-bus").start();

            try (BusTap tap = BusTap.connect(
                    "nats://127.0.0.1:" + server.getLocalPort(), Identity.generate(new SecureRandom()), "room")) {
                assertThat(tap.next(Duration.ofSeconds(HangLimit.SECONDS))).contains("hi".getBytes(US_ASCII));
            }
            serving.get(HangLimit.SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Admits a client, and sends one message to its subscription. */
    private static void serve(Socket client) throws IOException {
        send(client, "INFO {\"proto\":1,\"version\":\"2.15.1\",\"headers\":true,\"max_payload\":1024}");
        BufferedReader lines = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.equals("PING")) {
                send(client, "PONG");
            } else if (line.startsWith("SUB ")) {
                send(client, "MSG room" + line.substring(line.lastIndexOf(' ')) + " 2\r\nhi");
            }
        }
    }

    private static void send(Socket client, String line) throws IOException {
        client.getOutputStream().write((line + "\r\n").getBytes(US_ASCII));
    }
}
