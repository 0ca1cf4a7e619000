/**
 * The subcommands of unibus.
 *
 * <p>A new command is a class in the module {@code cli} or in {@code node.cli.operator} that extends {@code BaseCommand},
 * or {@code PeerCommand} when it talks to a node, in the list {@code COMMANDS} of {@code RootCommand}, with a line in
 * {@code CommandOverview}. A subcommand of {@code unibus room} extends {@code OneRoomCommand} and stands in the {@code subcommands} of {@code RoomCommand}.
 * Help, man pages and completion follow from {@code @Command}; {@code CliTest} wants an example there. Results go to
 * standard output, everything else to standard error. Failures are exceptions, which {@code RootCommand} turns into one
 * line and an exit code. Wrong usage goes into the golden file {@code wrong-usage.txt}; {@code WrongUsageTest} says how
 * to rewrite it. {@code TlsCommandIT} shows how a test runs commands against a node.
 */
@NullMarked
package io.unibus.node.cli;

import org.jspecify.annotations.NullMarked;
