package io.unibus.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.cli.Main;
import io.unibus.node.config.NodeOption;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands that cannot resolve the node's name. They are processes, since Java reads its settings for proxies once. */
final class HttpProxyIT {
    private final Path directory;

    HttpProxyIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void joinAndSendPassAProxyWithAPassword() throws Exception {
        Path data = directory.resolve("data");
        Map<NodeOption, String> options =
                Map.of(NodeOption.TLS, "auto", NodeOption.HTTP_NAMES, "bus.test", NodeOption.BUS_AUTH, "enforce");
        try (TestNode node = TestNode.start(data, options);
                NetworkPath proxy = new NetworkPath(node.http(), HttpProxyIT::grantsTunnel)) {
            Path authority = Files.writeString(
                    directory.resolve("ca.pem"),
                    CommandRun.of("ca --data-dir " + data).out());
            String invitation = CommandRun.of("invite --name alice --admin --public-url https://bus.test --data-dir "
                            + data + " --public-ca " + authority)
                    .out()
                    .strip();
            String right = "http://a:b@" + proxy.url().getAuthority();

            assertThat(run(right.replace(":b@", ":mistyped@"), "join " + invitation))
                    .contains("407", proxy.url().getAuthority(), "add bus.test to NO_PROXY")
                    .doesNotContain("mistyped");
            for (String command :
                    List.of("join " + invitation, "room create one", "send --transport websocket one hello")) {
                assertThat(run(right, command)).startsWith("exit 0");
            }
        }
    }

    private static boolean grantsTunnel(Socket client) throws IOException {
        String head = ForwardingFront.readHead(client.getInputStream());
        boolean isAllowed =
                head.startsWith("CONNECT bus.test:443 ") && head.contains("Proxy-Authorization: Basic YTpi\r\n");
        String answer = isAllowed ? "200 OK" : "407 No\r\nProxy-Authenticate: Basic\r\nContent-Length: 0";
        client.getOutputStream().write(("HTTP/1.1 " + answer + "\r\n\r\n").getBytes(US_ASCII));
        return isAllowed;
    }

    private String run(String proxy, String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n"),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments.split(" ", -1)));
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "HTTPS_PROXY",
                        proxy,
                        "XDG_CONFIG_HOME",
                        directory + "/config",
                        "XDG_STATE_HOME",
                        directory + "/state"));
        Process process = builder.start();
        try {
            return "exit " + process.waitFor() + ": " + Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
