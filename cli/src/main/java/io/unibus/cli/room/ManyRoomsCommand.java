package io.unibus.cli.room;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.room.RoomResult.Outcome;
import io.unibus.client.ClientException;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.StateDirectory;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A subcommand of {@code unibus room} that changes one room, or each room that a pattern matches. A failure stops no other room. */
abstract class ManyRoomsCommand extends RoomSubcommand {
    @Parameters(
            index = "0",
            paramLabel = "ROOM",
            description = "The room's subject or id, or a pattern in quotes, in which * stands for any text.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Option(names = "--all", description = "In place of ROOM: all rooms that you own.")
    boolean all;

    @Option(names = "--dry-run", description = "Only show what would change.")
    private boolean isDryRun;

    @Option(
            names = "--ignore-missing",
            description =
                    "Do not fail because of rooms that the node no longer shows, such as those that you have left.")
    private boolean ignoresMissing;

    /** Makes {@code --all} the first parameter, wherever it stands. */
    static final class AllAsPattern implements CommandLine.IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's interface
        public boolean preprocess(
                Stack<String> args, CommandSpec command, CommandLine.Model.ArgSpec argument, Map<String, Object> info) {
            if (args.contains("--all")) {
                args.push(SubjectPattern.ALL);
            }
            return false;
        }
    }

    /** Changes a room that is named alone, and prints the result in full. */
    abstract void runInOne(Rooms rooms, ControlPlaneClient client, RoomId room);

    /** Changes one of the rooms that this identity owns, by {@link #change}. */
    abstract RoomResult visit(Rooms rooms, OwnedRoom room);

    /** Returns whether an option may leave even a named room unchanged. */
    boolean isConditional() {
        return false;
    }

    /** Returns whether the command shuts somebody out, so that it must not miss a room. */
    boolean mustReachAll() {
        return true;
    }

    /** Returns why a room that a pattern matches is left out before its chain is stored. */
    Optional<String> reasonToSkip(Rooms rooms, RoomId room) {
        return Optional.empty();
    }

    /** Refuses wrong usage, before anything is asked. */
    void checkUsage() {}

    /** Runs after the last of many rooms, unless one has failed. */
    void conclude(List<RoomResult> results, ControlPlaneClient client) {}

    /** Runs after the command has succeeded, when the state directory is closed again. */
    void reportConsequences() {}

    final boolean isPattern() {
        return name.contains(SubjectPattern.ALL);
    }

    @Override
    protected final void run(Identity identity, ControlPlaneClient client) {
        checkUsage();
        try (StateDirectory state = peer().openState()) {
            Rooms rooms = new Rooms(client, identity, state);
            if (isPattern()) {
                visitAll(matching(rooms, client), rooms, client);
            } else if (isDryRun || isConditional()) {
                RoomId room = rooms.find(name);
                visitAll(Map.of(room, client.room(room).subject()), rooms, client);
            } else {
                runInOne(rooms, client, rooms.find(name));
            }
        }
    }

    /** Returns the own rooms that the pattern matches. The state directory adds those that a node leaves out or renames. */
    private Map<RoomId, Subject> matching(Rooms rooms, ControlPlaneClient client) {
        Map<RoomId, Subject> found = new HashMap<>();
        client.roomsOf(client.caller()).stream()
                .filter(room -> room.role() == MemberRole.OWNER)
                .forEach(room -> found.put(room.roomId(), room.subject()));
        rooms.remembered().stream()
                .map(OwnedRoom::of)
                .filter(room -> room.isOwner(client.caller()) && mustReachAll())
                .forEach(room -> found.put(room.id(), room.subject()));
        found.values().removeIf(subject -> !new SubjectPattern(name).matches(subject));
        if (found.isEmpty()) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    "you own no room" + (all ? "" : " that " + name + " matches")
                            + "; `unibus room list` shows your rooms");
        }
        return found;
    }

    private void visitAll(Map<RoomId, Subject> chosen, Rooms rooms, ControlPlaneClient client) {
        List<RoomResult> results = new ArrayList<>();
        try {
            chosen.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue(Comparator.comparing(Subject::value)))
                    .forEachOrdered(room -> {
                        RoomResult result = tryVisit(room.getKey(), room.getValue(), rooms, client);
                        results.add(result);
                        if (!json.isSet()) {
                            out().println(result.line());
                            out().flush();
                        }
                    });
        } finally {
            json.print(out(), results, RoomResult::writeFields, () -> {});
        }
        Map<Outcome, Long> counts = results.stream()
                .collect(Collectors.groupingBy(RoomResult::outcome, TreeMap::new, Collectors.counting()));
        String summary = counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", ", "rooms: ", ""));
        if (counts.containsKey(Outcome.FAILED)) {
            throw new FatalException(ExitCode.UNEXPECTED, summary + "; remove the causes, and run the command again");
        }
        if (counts.containsKey(Outcome.MISSING) && !ignoresMissing) {
            throw new FatalException(
                    ExitCode.UNEXPECTED,
                    summary
                            + ". Another owner has removed you from the missing ones, or the node hides them. If you have left them, give --ignore-missing");
        }
        notices().tell(summary);
        conclude(results, client);
    }

    private RoomResult tryVisit(RoomId id, Subject listed, Rooms rooms, ControlPlaneClient client) {
        try {
            Optional<String> skip = isPattern() ? reasonToSkip(rooms, id) : Optional.empty();
            if (skip.isPresent()) {
                return new RoomResult(id, listed, Outcome.SKIPPED, skip.get());
            }
            OwnedRoom room = OwnedRoom.read(id, rooms, client);
            if (!room.subject().equals(listed)) {
                return RoomResult.of(
                        room, Outcome.FAILED, "the node lists it as " + listed + ", which no owner has signed");
            }
            return room.isOwner(client.caller())
                    ? visit(rooms, room)
                    : RoomResult.of(room, isPattern() ? Outcome.SKIPPED : Outcome.FAILED, "you are not an owner");
        } catch (UnreachableException e) { // each further room would wait as long
            throw e;
        } catch (ClientException e) {
            Outcome outcome = switch (e instanceof ProblemException problem ? problem.code() : "") {
                case "room-not-found" -> Outcome.MISSING;
                case "room-deleted" -> Outcome.SKIPPED;
                default -> Outcome.FAILED;
            };
            return new RoomResult(id, listed, outcome, String.valueOf(e.getMessage()));
        }
    }

    /** Makes a change, except in a dry run. */
    final RoomResult change(OwnedRoom room, String what, Runnable action) {
        if (!isDryRun) {
            action.run();
        }
        return RoomResult.of(room, isDryRun ? Outcome.PLANNED : Outcome.CHANGED, what);
    }

    @Override
    protected final void afterwards() {
        if (!isDryRun) {
            super.afterwards();
            reportConsequences();
        }
    }
}
