package io.unibus.cli.gateway;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The program that has started this gateway: its nearest ancestor that is no wrapper, such as a script or {@code timeout}. */
record ProgramProcess(ProcessHandle handle) {
    private static final Set<String> SHELLS =
            Set.of("sh", "ash", "bash", "busybox", "csh", "dash", "fish", "ksh", "tcsh", "zsh");
    private static final Set<String> SERVICE_MANAGERS = Set.of("init", "launchd", "systemd");

    /** Returns empty if a shell or a service manager has started the gateway. */
    static Optional<ProgramProcess> find() {
        Optional<ProcessHandle> ancestor = ProcessHandle.current().parent();
        while (ancestor.isPresent()) {
            ProcessHandle.Info info = ancestor.get().info();
            String command = info.command()
                    .or(() -> info.commandLine().map(line -> line.split(" ", 2)[0]))
                    .orElse("");
            String name = command.substring(command.lastIndexOf('/') + 1);
            List<String> arguments = info.arguments()
                    .or(() -> info.commandLine().map(line -> line.split(" ", -1)))
                    .map(Arrays::asList)
                    .orElse(List.of());
            if (!isWrapper(name, arguments)) {
                return SHELLS.contains(name) || SERVICE_MANAGERS.contains(name)
                        ? Optional.empty()
                        : ancestor.map(ProgramProcess::new);
            }
            ancestor = ancestor.get().parent();
        }
        return Optional.empty();
    }

    /** Returns whether a command only passes on the gateway's arguments. A shell's pipeline or list does more than that. */
    static boolean isWrapper(String name, List<String> arguments) {
        return (arguments.contains("gateway") && arguments.contains("--stdio"))
                || (SHELLS.contains(name)
                        && arguments.stream()
                                .anyMatch(script -> script.matches("[^|&;<\n]* gateway --stdio[^|&;<\n]*")));
    }

    Optional<ProcessStatus> status() {
        return ProcessStatus.of(handle.pid());
    }

    /** Returns whether it is known to have put the gateway into another process group, as the packages do. */
    boolean hasDetachedGateway() {
        return ProcessStatus.of(ProcessHandle.current().pid())
                .flatMap(own -> status().filter(program -> !program.group().equals(own.group())))
                .isPresent();
    }
}
