package io.unibus.client;

import io.unibus.client.SimulatedHistory.Entry;
import io.unibus.client.SimulatedPeer.Delivery;
import io.unibus.client.SimulatedPeer.Reader;
import io.unibus.client.SimulatedPeer.Sent;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.protocol.frame.FrameHeader;
import io.unibus.protocol.frame.FrameRefusal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares what the peers of a simulation sent, got and were told in one room with what its history has stored, once the
 * world is at rest. Used once.
 *
 * <p>A reader recognizes a restored history by the last frame that it has passed. So it need not notice a restore, nor count
 * exactly, where the frames at the reused positions have expired, or where it was killed before it had stored that anchor.
 * Nor has it an anchor where it has passed a position only because its frame had expired.
 */
final class PromiseJudge {
    private final SimulatedRoom room;
    private final SimulatedHistory history;
    private final List<SimulatedPeer> peers;
    private final List<String> broken = new ArrayList<>();

    /** The texts of each frame by their index, as far as any reader has got them. */
    private final Map<String, Map<Integer, String>> contents = new HashMap<>();

    PromiseJudge(SimulatedRoom room, List<SimulatedPeer> peers) {
        this.room = room;
        this.history = room.history();
        this.peers = peers;
    }

    /** Returns a sentence for each promise that was broken. */
    List<String> judge() {
        peers.stream()
                .flatMap(this::readers)
                .flatMap(reader -> reader.deliveries().stream())
                .map(Delivery::message)
                .forEach(this::learn);
        for (SimulatedPeer peer : peers) {
            peer.sent.stream().filter(sent -> sent.room().equals(room.id())).forEach(sent -> judgeReceipt(peer, sent));
            if (room.hasHistory()) {
                readers(peer).forEach(reader -> judgeReader(peer, reader));
                judgeAlarms(peer);
            } else {
                judgeLiveReader(peer);
            }
        }
        return broken;
    }

    private Stream<Reader> readers(SimulatedPeer peer) {
        return peer.readers.stream().filter(reader -> reader.room().equals(room.id()));
    }

    private void learn(RoomMessage message) {
        String known = contents.computeIfAbsent(frameId(message), first -> new TreeMap<>())
                .putIfAbsent(message.index(), message.text());
        require(known == null || known.equals(message.text()), "one id names " + known + " and " + message.text());
    }

    private static String frameId(RoomMessage message) {
        return message.sender().isEmpty()
                ? message.id()
                : message.id().substring(0, message.id().lastIndexOf('-'));
    }

    private Collection<String> texts(Entry entry) {
        return contents.getOrDefault(entry.frameId(), Map.of()).values();
    }

    private void judgeReceipt(SimulatedPeer peer, Sent sent) {
        String what = peer.name + "'s " + sent.text();
        long copies = history.entries().stream()
                .filter(entry -> entry.isAccepted() && texts(entry).contains(sent.text()))
                .count();
        require(copies <= 1, what + " is stored " + copies + " times");
        if (!sent.receipt().isDone()) {
            require(!sent.run().isRunning(), what + " has no receipt");
        } else if (sent.receipt().isCompletedExceptionally()) {
            boolean isUnknown = sent.receipt()
                    .handle((none, failure) -> failure instanceof OutcomeUnknownException)
                    .join();
            boolean wasRead = contents.values().stream().anyMatch(texts -> texts.containsValue(sent.text()));
            require(isUnknown || !wasRead, what + " was read, although its receipt says that it was not sent");
        } else {
            OptionalLong position = sent.receipt().join().position();
            require(position.isPresent() == room.hasHistory(), what + " has a receipt for another kind of room");
            position.ifPresent(at -> require(
                    history.everStored().stream()
                            .anyMatch(entry -> entry.position() == at
                                    && mayBeAccepted(entry)
                                    && (texts(entry).isEmpty() || texts(entry).contains(sent.text()))),
                    what + " has a receipt for position " + at + ", where readers do not accept it"));
        }
    }

    /** Allows either verdict on a frame once the earlier ones, for which it is refused, may have expired. */
    private boolean mayBeAccepted(Entry entry) {
        return entry.isAccepted()
                || history.everExpired().stream().anyMatch(gone -> gone.position() < entry.position());
    }

    private void judgeReader(SimulatedPeer peer, Reader reader) {
        String who = peer.name + "'s reader " + peer.readers.indexOf(reader);
        Map<Entry, Set<String>> got = new HashMap<>();
        for (Delivery delivery : reader.deliveries()) {
            RoomMessage message = delivery.message();
            List<Entry> stored = history.everStored().stream()
                    .filter(entry -> entry.position() == message.position().orElseThrow()
                            && entry.frameId().equals(frameId(message)))
                    .toList();
            require(
                    stored.stream().anyMatch(this::mayBeAccepted),
                    who + " got " + message.text() + ", which readers must refuse");
            stored.forEach(entry ->
                    got.computeIfAbsent(entry, first -> new HashSet<>()).add(message.text()));
        }
        judgeOrder(who, reader.deliveries());
        if (room.hasMember(peer.endpoint())
                && reader.run().map(SimulatedProcess::isRunning).orElse(true)) {
            judgeCompleteness(who, peer, reader, got);
        }
    }

    private void judgeOrder(String who, List<Delivery> deliveries) {
        for (int i = 1; i < deliveries.size(); i++) {
            Delivery before = deliveries.get(i - 1);
            Delivery next = deliveries.get(i);
            require(
                    next.rollbacks() > before.rollbacks() || place(next).compareTo(place(before)) > 0,
                    who + " got " + next.message().text() + " after "
                            + before.message().text());
        }
    }

    private static MessagePosition place(Delivery delivery) {
        return new MessagePosition(
                delivery.message().position().orElseThrow(), delivery.message().index());
    }

    private void judgeCompleteness(String who, SimulatedPeer peer, Reader reader, Map<Entry, Set<String>> got) {
        long expired = 0;
        for (Entry entry : history.entries()) {
            boolean isDue = entry.isAccepted() && entry.position() > reader.after() && !isOfRemoved(entry, peer);
            if (isDue && !wasGot(entry, got)) {
                require(history.everExpired().contains(entry), who + " never got " + entry + " " + texts(entry));
                expired++;
            }
        }
        // A later reader that begins at the beginning has not lost what had expired by then.
        if (reader.run().isEmpty() || reader.after() > 0) {
            long told = peer.reports(room.id(), MessageLoss.Cause.EXPIRED).sum();
            require(
                    !broken.isEmpty() || told >= expired,
                    who + " lost " + expired + " frames that expired, and was told of " + told);
        }
        Set<String> present = history.entries().stream().map(Entry::frameId).collect(Collectors.toSet());
        require(
                got.keySet().stream().allMatch(entry -> present.contains(entry.frameId()))
                        || peer.reports(room.id(), MessageLoss.Cause.ROLLED_BACK)
                                        .count()
                                > 0,
                who + " was not told that the history went back");
    }

    /** Counts a frame that a reader got before a restore discarded it, if its sender then stored it again. */
    private boolean wasGot(Entry entry, Map<Entry, Set<String>> got) {
        return got.entrySet().stream()
                .anyMatch(read -> read.getKey().frameId().equals(entry.frameId())
                        && read.getValue().containsAll(texts(entry)));
    }

    /** Returns whether a reader may have refused a frame as it came, since its sender was removed by then. */
    private boolean isOfRemoved(Entry entry, SimulatedPeer peer) {
        return entry.header()
                        .map(FrameHeader::sender)
                        .filter(sender -> !room.hasMember(sender))
                        .isPresent()
                && peer.refusals.stream().anyMatch(refused -> refused.reason() == FrameRefusal.SENDER_REMOVED);
    }

    private void judgeAlarms(SimulatedPeer peer) {
        long mostExpired =
                history.everExpired().size() * (peer.runs() + readers(peer).count() - 1);
        long rollbacks = peer.reports(room.id(), MessageLoss.Cause.ROLLED_BACK).count();
        boolean wentBack = history.everStored().size() > history.last();
        require(wentBack || rollbacks == 0, peer.name + " was told that the history went back, which it never did");
        require(
                peer.reports(room.id(), MessageLoss.Cause.EXPIRED).sum() <= mostExpired * (1 + rollbacks),
                peer.name + " was told of more expired frames than there are");
    }

    /** Requires that a reader without a history, which may miss messages, gets those of one sender once and in order. */
    private void judgeLiveReader(SimulatedPeer peer) {
        List<String> got = peer.texts(room);
        for (SimulatedPeer sender : peers) {
            Map<SimulatedProcess, List<String>> byRun = sender.sent.stream()
                    .collect(Collectors.groupingBy(
                            Sent::run, LinkedHashMap::new, Collectors.mapping(Sent::text, Collectors.toList())));
            for (List<String> sent : byRun.values()) {
                List<String> ofSender = got.stream().filter(sent::contains).toList();
                require(
                        ofSender.equals(sent.stream().filter(got::contains).toList()),
                        peer.name + " got " + ofSender + " of " + sender.name + "'s " + sent);
            }
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }
}
