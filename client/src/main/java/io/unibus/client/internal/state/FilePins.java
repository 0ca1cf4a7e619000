package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Stores verified chains in a directory, in a {@link ChainFile} for each room. */
public final class FilePins implements ChainPins {
    private static final String SUFFIX = ".links";

    private final Path directory;
    private final StateLocks locks;
    private final Map<RoomId, ChainFile> chains = new ConcurrentHashMap<>();
    /** The first links that were read, so that looking up a subject does not open each file again. */
    private final Map<Path, LinkContent> firstLinks = new ConcurrentHashMap<>();

    public FilePins(Path directory, StateLocks locks) {
        this.directory = directory;
        this.locks = locks;
    }

    @Override
    public Optional<PinnedChain> find(RoomId room) {
        return chainFile(room).chain();
    }

    @Override
    public void append(List<RoomLink> links, PinnedChain after) {
        chainFile(after.room()).append(links, after);
    }

    @Override
    public void replace(List<RoomLink> links, PinnedChain chain) {
        chainFile(chain.room()).replace(links, chain);
        firstLinks.put(path(chain.room()), links.get(0).content());
    }

    @Override
    public LostRemovals lostRemovals(RoomId room) {
        return lostRemovalsFile(room).read();
    }

    @Override
    public void saveLostRemovals(RoomId room, LostRemovals lost) {
        lostRemovalsFile(room).write(lost);
    }

    private LostRemovalsFile lostRemovalsFile(RoomId room) {
        return new LostRemovalsFile(lostRemovalsPath(room), locks);
    }

    private Path lostRemovalsPath(RoomId room) {
        return directory.resolve(room + ".removed");
    }

    @Override
    public List<RoomLink> links(RoomId room, long from) {
        return chainFile(room).links(from);
    }

    @Override
    public List<RoomId> rooms() {
        return chainFiles().stream()
                .map(file -> file.getFileName().toString().replace(SUFFIX, ""))
                .filter(name -> name.matches("[\\w-]{1,64}")) // no copy that a file manager has named
                .map(RoomId::new)
                .toList();
    }

    @Override
    public List<LinkContent> firstLinks() {
        return chainFiles().stream().flatMap(file -> firstLink(file).stream()).toList();
    }

    private List<Path> chainFiles() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX)).toList();
        } catch (IOException e) {
            throw new StateDirectoryException("cannot read the chains of rooms in " + directory + ": " + e, e);
        }
    }

    private Optional<LinkContent> firstLink(Path file) {
        if (!firstLinks.containsKey(file)) {
            ChainFile.firstLink(file).ifPresent(link -> firstLinks.putIfAbsent(file, link.content()));
        }
        return Optional.ofNullable(firstLinks.get(file));
    }

    @Override
    public void unload(RoomId room) {
        chains.remove(room);
    }

    @Override
    public void forget(RoomId room) {
        locks.run(path(room), () -> new StateFile(path(room)).delete());
        new StateFile(lostRemovalsPath(room)).delete();
        firstLinks.remove(path(room));
        unload(room);
    }

    private ChainFile chainFile(RoomId room) {
        return chains.computeIfAbsent(room, unused -> new ChainFile(room, path(room), locks));
    }

    private Path path(RoomId room) {
        return directory.resolve(room + SUFFIX);
    }
}
