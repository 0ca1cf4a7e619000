package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The verified chain of one room in a file: its links in order, one base64url line each, forced to disk. Each call first
 * reads what other processes have appended. Links are verified before they are written, and not again when they are read.
 * Thread-safe.
 */
final class ChainFile {
    private static final int LATEST = 64;

    private final RoomId room;
    private final Path path;
    private final StateLocks locks;

    private Optional<PinnedChain> chain = Optional.empty();
    /** The last links, so that following the chain does not require reading the whole file. */
    private List<RoomLink> latest = List.of();
    /** The length of the lines of {@link #chain}, in bytes. */
    private long length;
    /** The last of these lines. Since a link commits to all before it, the file has the chain as long as it has this. */
    private String lastLine = "";

    ChainFile(RoomId room, Path path, StateLocks locks) {
        this.room = room;
        this.path = path;
        this.locks = locks;
    }

    /** Returns the first link of a file; empty for a damaged file, which is reported when its room is used. */
    static Optional<RoomLink> firstLink(Path file) {
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            String line = lines.readLine();
            return line == null ? Optional.empty() : Optional.of(RoomLink.parse(EncodedLink.parse(line)));
        } catch (IOException | MalformedException e) {
            return Optional.empty();
        }
    }

    synchronized Optional<PinnedChain> chain() {
        locks.run(path, this::catchUp);
        return chain;
    }

    synchronized List<RoomLink> links(long from) {
        return locks.call(path, () -> {
            catchUp();
            return knownLinks(from);
        });
    }

    synchronized void append(List<RoomLink> links, PinnedChain after) {
        locks.run(path, () -> {
            catchUp();
            List<RoomLink> added =
                    ChainOverlap.unstored(links, knownLinks(links.get(0).number() - 1));
            if (added.isEmpty()) {
                return;
            }
            String lines = lines(added);
            try {
                DurableFiles.writeFrom(path, length, lines.getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                throw unusable(e);
            }
            advance(lines, added, after);
        });
    }

    synchronized void replace(List<RoomLink> links, PinnedChain replacement) {
        String lines = lines(links);
        locks.run(path, () -> {
            try {
                DurableFiles.replace(path, lines.getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                throw unusable(e);
            }
        });
        latest = List.of();
        length = 0;
        advance(lines, links, replacement);
    }

    /** Reads the lines after the known ones. Never goes back, since the room may be in use with the known chain. */
    private void catchUp() {
        String tail = read(length - lastLine.length());
        if (!tail.startsWith(lastLine)) {
            throw new StateDirectoryException(path + " was replaced or it has become shorter while it was in use, as by"
                    + " `unibus room accept-rollback`: start this program again");
        }
        String lines = tail.substring(lastLine.length());
        if (!lines.isEmpty()) {
            List<RoomLink> links = parse(lines, head().number());
            advance(lines, links, replay(links));
        }
    }

    private void advance(String lines, List<RoomLink> links, PinnedChain after) {
        List<RoomLink> all = new ArrayList<>(latest);
        all.addAll(links);
        latest = List.copyOf(all.subList(Math.max(0, all.size() - LATEST), all.size()));
        length += lines.length();
        lastLine = lines.substring(lines.lastIndexOf('\n', lines.length() - 2) + 1);
        chain = Optional.of(after);
    }

    private List<RoomLink> knownLinks(long from) {
        boolean areLatest = latest.isEmpty() || latest.get(0).number() <= Math.max(1, from);
        List<RoomLink> links = areLatest ? latest : parse(read(0), 0);
        return links.stream().filter(link -> link.number() >= from).toList();
    }

    private ChainHead head() {
        return chain.map(PinnedChain::head).orElse(new ChainHead(0, ChainDigest.NONE));
    }

    private String read(long offset) {
        try (InputStream in = Files.newInputStream(path)) {
            return in.skip(offset) < offset ? "" : StateFile.completeLines(in.readAllBytes());
        } catch (NoSuchFileException e) {
            return "";
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private List<RoomLink> parse(String lines, long linesBefore) {
        List<RoomLink> links = new ArrayList<>();
        for (String line : lines.lines().toList()) {
            try {
                links.add(RoomLink.parse(EncodedLink.parse(line)).requireKnownRules());
            } catch (MalformedException e) {
                throw damaged("line " + (linesBefore + links.size() + 1) + ": " + e.getMessage());
            }
        }
        return links;
    }

    /** Returns the known chain extended by links of the file. */
    private PinnedChain replay(List<RoomLink> links) {
        SortedMap<Endpoint, ChainMember> members = new TreeMap<>();
        chain.ifPresent(known -> members.putAll(known.state().members()));
        ChainHead last = head();
        for (RoomLink link : links) {
            long number = last.number() + 1;
            if (!link.content().room().equals(room)
                    || link.number() != number
                    || !link.content().previous().equals(last.hash())) {
                throw damaged("line " + number + ": it is not link " + number + " of this room's chain");
            }
            last = link.place();
            link.content().applyTo(members);
        }
        try {
            ChainState after = ChainState.restore(links.get(links.size() - 1), members.values());
            return chain.map(known -> known.followedBy(links, after)).orElseGet(() -> PinnedChain.of(links, after));
        } catch (MalformedException e) {
            throw damaged(e.getMessage());
        }
    }

    private static String lines(List<RoomLink> links) {
        return links.stream().map(link -> link.encoded().base64url() + "\n").collect(Collectors.joining());
    }

    private StateDirectoryException unusable(IOException e) {
        return new StateDirectoryException("cannot keep the chain of room " + room + " in " + path + ": " + e, e);
    }

    private StateDirectoryException damaged(String what) {
        return new StateDirectoryException(
                path + " is damaged (" + what + "): restore it from a backup, or move it away to accept the"
                        + " room's chain from the node, and compare `unibus room verify " + room
                        + "` with another member");
    }
}
