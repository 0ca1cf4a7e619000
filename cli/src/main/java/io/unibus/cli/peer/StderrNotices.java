package io.unibus.cli.peer;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.terminal.PrintableText;
import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.ClientListener;
import io.unibus.client.MessageLoss;
import io.unibus.client.ProblemException;
import io.unibus.client.RefusedFrame;
import io.unibus.client.RoomInvitation;
import io.unibus.client.call.RefusedCall;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainMember;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Prints the events of a client other than messages, such as refused frames, on standard error. */
public final class StderrNotices implements ClientListener {
    private final PrintWriter err;
    private final AtomicBoolean isDisconnected = new AtomicBoolean();
    private volatile BiConsumer<RoomId, RuntimeException> onEnd = this::tellEnd;
    private volatile Predicate<String> isNew = event -> true;
    private volatile Consumer<RoomInvitation> invitations = invitation -> {};
    private volatile Consumer<RefusedCall> refusedCalls = call -> {};

    public StderrNotices(PrintWriter err) {
        this.err = err;
    }

    public void handleInvitations(Consumer<RoomInvitation> handler) {
        invitations = handler;
    }

    public void handleRefusedCalls(Consumer<RefusedCall> handler) {
        refusedCalls = handler;
    }

    @Override
    public void onCallRefused(RefusedCall call) {
        refusedCalls.accept(call);
    }

    /** Calls a handler when a room is no longer used, instead of printing the reason. */
    public void onEnd(BiConsumer<RoomId, RuntimeException> handler) {
        onEnd = handler;
    }

    private void tellEnd(RoomId room, RuntimeException reason) {
        // A command that has met a damaged queue fails with this reason.
        if (!(reason instanceof ProblemException problem && problem.hasCode("queue-damaged"))) {
            tell(String.valueOf(reason.getMessage()));
        }
    }

    /** Prints no line about a room twice from now on, for a command that reads the same frames twice. */
    void skipRepeats() {
        isNew = ConcurrentHashMap.<String>newKeySet()::add;
    }

    @Override
    public void onRefused(RefusedFrame frame) {
        tell("refused " + frame.reason() + ": " + frame.detail());
    }

    @Override
    public void onMissing(RoomId room, Endpoint sender, long frames) {
        tell(frames + " frames of " + sender + " are missing");
    }

    @Override
    public void onLoss(MessageLoss loss) {
        tell(loss.detail());
    }

    @Override
    public void onRoomBroken(RoomId room, ClientException reason) {
        if (reason instanceof ProblemException problem && problem.hasCode("link-does-not-match")) {
            return; // a room without a chain: if it is that of the command, the command fails with this reason
        }
        onEnd.accept(room, reason);
    }

    @Override
    public void onRoomDenied(RoomId room) {
        tell("the bus keeps denying room " + room + ", still trying: leave some rooms, or see the log of the node");
    }

    @Override
    public void onRoomLeft(RoomId room) {
        onEnd.accept(
                room, new FatalException(ExitCode.UNEXPECTED, "you are not a member of room " + room + " any more"));
    }

    @Override
    public void onMemberJoined(RoomId room, ChainMember member) {
        tell(describe(member) + " has joined room " + room + (member.isOwner() ? " as an owner" : ""));
    }

    @Override
    public void onMemberRemoved(RoomId room, Endpoint member, Endpoint author) {
        tell(member
                + (member.equals(author)
                        ? " has left room " + room
                        : " was removed from room " + room + " by " + author));
    }

    @Override
    public void onMemberRevoked(RoomId room, ChainMember member) {
        tell(
                member.isOwner()
                        ? describe(member) + ", an owner of room " + room + ", is revoked but keeps getting its keys:"
                                + " another owner must run `unibus room remove " + room + " " + member.endpoint() + "`"
                        : describe(member) + ", a member of room " + room + ", is revoked");
    }

    @Override
    public void onRekeyDue(RoomId room) {
        tell("room " + room + " waits for a rekey, since somebody who has gone still has its key: an owner must run"
                + " `unibus room rekey " + room + "`");
    }

    @Override
    public void onFalseCheckpoint(RoomId room, Optional<Endpoint> author) {
        tell("queue " + room + " has a false checkpoint, which can drop jobs or run them again: "
                + author.map(member -> "an owner should remove its author with `unibus room remove " + room + " "
                                + member + "`")
                        .orElse("its author is unknown, so tell the owners and the operator of the node"));
    }

    private static String describe(ChainMember member) {
        return member.endpoint()
                + member.name().map(name -> " (" + name.value() + ")").orElse("");
    }

    /** Prints nothing, since the command fails with that reason. */
    @Override
    public void onEnded(ClientException reason) {}

    @Override
    public void onHandlerFailed(RoomId room, Throwable failure) {
        tell(
                failure instanceof CallException task
                        ? task.getMessage() + " (" + task.code() + ")"
                        : "a message was not shown: " + failure);
    }

    /** Prints nothing by itself: an invitation also comes for the room that the command is joining. */
    @Override
    public void onInvitation(RoomInvitation invitation) {
        invitations.accept(invitation);
    }

    @Override
    public void onDisconnected(String reason) {
        isDisconnected.set(true);
        print("lost the connection to the bus, reconnecting");
    }

    @Override
    public void onConnected(String server) {
        if (isDisconnected.getAndSet(false)) {
            print("connected to the bus again");
        }
    }

    /** Prints a line. */
    public void tell(String event) {
        if (isNew.test(event)) {
            print(event);
        }
    }

    private void print(String event) {
        err.println("unibus: " + PrintableText.of(event));
        err.flush();
    }
}
