package io.unibus.cli.mcp;

import io.unibus.cli.call.ProcessTree;
import io.unibus.client.call.InstanceInfo;
import io.unibus.mcp.stdio.ServerProcess;
import io.unibus.protocol.chain.MemberName;
import java.io.IOException;
import java.util.List;

/** Starts an MCP server under a guard, which ends all its processes also when this one is killed. */
record ServerProgram(List<String> words) implements ServerProcess.Starter {
    ServerProgram {
        words = List.copyOf(words);
    }

    @Override
    public ServerProcess startFor(InstanceInfo client) throws IOException {
        ProcessTree tree = ProcessTree.start(words, environment -> {
            environment.put("CALLER_ENDPOINT", client.endpoint().nkey());
            environment.put("CALLER_NAME", client.name().map(MemberName::value).orElse(""));
        });
        return new ServerProcess(tree.command(), tree::close);
    }
}
