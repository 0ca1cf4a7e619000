package io.unibus.cli.terminal;

import picocli.CommandLine.Option;

/** Accepts {@code --yes} in a command that asks nothing, because the manual of 0.7.0 tells scripts to give it. */
public final class IgnoredYesOption {
    @Option(names = "--yes", hidden = true)
    void ignore(boolean unused) {}
}
