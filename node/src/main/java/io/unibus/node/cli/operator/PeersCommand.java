package io.unibus.node.cli.operator;

import io.unibus.cli.options.AdminOptions;
import io.unibus.cli.options.BaseCommand;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.cli.terminal.TableWidth;
import io.unibus.cli.terminal.TextTable;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code unibus peers}: lists who is connected to any node of the bus. */
@Command(
        name = "peers",
        description = "List who is connected to any node: by handle, endpoint, node, way (the port of the bus, or"
                + " websocket for /bus), address and since when. Nodes that do not answer are named on standard error.",
        footer = {"", "Examples:", "  unibus peers", "  unibus peers alice", "  unibus peers --profile default --json"})
public final class PeersCommand extends BaseCommand implements Callable<Integer> {
    /** The longest page that a node gives. */
    private static final int MOST = 20_000;

    @Parameters(
            arity = "0..1",
            paramLabel = "TEXT",
            description = "List only peers with this text in their handle, endpoint, node, way or address.")
    private String text = "";

    @Mixin
    private final AdminOptions options = new AdminOptions();

    @Mixin
    private final TableWidth width = new TableWidth();

    @Option(names = "--json", description = "Print the node's response, which is JSON.")
    private boolean json;

    @Override
    public Integer call() {
        byte[] answer = ask("/peers?limit=" + MOST + "&q=" + URLEncoder.encode(text, StandardCharsets.UTF_8));
        try {
            JsonObject page = JsonObject.parseAnswer(answer);
            if (json) {
                out().println(PrintableText.ofJson(answer));
            } else {
                printTable(page.objects("peers"));
            }
            tellWhatIsMissing(page);
        } catch (MalformedException e) {
            throw new FatalException(
                    ExitCode.UNEXPECTED, "the answer is not that of a unibus node: is the address right?", e);
        }
        return ExitCode.OK.code();
    }

    private byte[] ask(String path) {
        return options.named()
                .map(admin -> admin.controlOfGivenNodes().request("GET", path, new byte[0]))
                .orElseGet(() ->
                        options.node().addressPreferringUrl().statusClient().get(path));
    }

    private void printTable(List<JsonObject> peers) {
        TextTable table = new TextTable("HANDLE", "ENDPOINT", "NODE", "WAY", "ADDRESS", "SINCE");
        for (JsonObject peer : peers) {
            table.row(
                    peer.string("handle").orElse("-"),
                    width.id(peer.string("endpoint").orElse("-")),
                    peer.requiredString("node"),
                    peer.requiredString("way"),
                    peer.requiredString("address"),
                    width.time(peer.requiredInstant("since")));
        }
        width.print(table, out());
    }

    private void tellWhatIsMissing(JsonObject page) {
        for (String node : page.strings("silent_nodes")) {
            tell("the peers of " + node + " are missing: it does not answer; see `unibus status`");
        }
        long matching = page.requiredLong("matching");
        if (matching > MOST) {
            tell("these are the first " + MOST + " of " + matching + " peers: give a text, such as a node's name");
        }
    }

    private void tell(String notice) {
        spec.commandLine().getErr().println("unibus: " + PrintableText.of(notice));
    }
}
