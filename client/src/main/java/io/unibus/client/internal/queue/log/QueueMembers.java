package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.chain.RoomEpochs;
import io.unibus.client.internal.queue.ledger.MemberRoles;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.LinkAction;
import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RightsTimeline;
import io.unibus.protocol.chain.RoomLink;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The roles and names of a room's members, and its limits, after each of its links. Thread-safe. */
public final class QueueMembers implements MemberRoles {
    private final RoomEpochs epochs;

    @GuardedBy("this")
    private final Map<Endpoint, NavigableMap<Long, LinkAction>> changes = new HashMap<>();

    @GuardedBy("this")
    private final Map<Endpoint, Optional<MemberName>> names = new HashMap<>();

    @GuardedBy("this")
    private final RightsTimeline rights = new RightsTimeline();

    @GuardedBy("this")
    private final NavigableMap<Long, HistoryPolicy> resizes = new TreeMap<>();

    @GuardedBy("this")
    private long upgradeLink = Long.MAX_VALUE;

    @GuardedBy("this")
    private long secondRulesLink = Long.MAX_VALUE;

    @GuardedBy("this")
    private long lastLink;

    QueueMembers(RoomEpochs epochs) {
        this.epochs = epochs;
    }

    /**
     * Fetches a link if needed, and returns whether it exists.
     *
     * @param arrivedAt when the frame came that names it, by the monotonic clock
     */
    public boolean learn(long link, long arrivedAt) {
        if (!epochs.fetchLink(link, arrivedAt)) {
            return false;
        }
        long known = lastLink();
        if (link > known) {
            epochs.storedLinks(known + 1).forEach(this::add);
        }
        return true;
    }

    private synchronized long lastLink() {
        return lastLink;
    }

    private synchronized void add(RoomLink link) {
        if (link.number() == lastLink + 1) {
            lastLink++;
            if (link.content().isResized()) {
                resizes.put(lastLink, link.content().policy().history().orElseThrow());
            }
            if (link.content().rights().isPresent()) {
                rights.append(link);
                upgradeLink = Math.min(upgradeLink, lastLink);
            }
            if (link.content().hasSecondRules()) {
                secondRulesLink = Math.min(secondRulesLink, lastLink);
            }
            for (LinkAction action : link.content().actions()) {
                changes.computeIfAbsent(action.endpoint(), first -> new TreeMap<>())
                        .put(lastLink, action);
                if (action instanceof LinkAction.Add added) {
                    names.put(added.endpoint(), added.name());
                }
            }
            link.content().promoted().ifPresent(this::promote);
        }
    }

    private synchronized void promote(Endpoint member) {
        changes.computeIfAbsent(member, first -> new TreeMap<>())
                .put(lastLink, new LinkAction.Add(member, MemberRole.OWNER, nameOf(member)));
    }

    @Override
    public synchronized Optional<MemberRole> roleOf(Endpoint endpoint, long link) {
        Map.Entry<Long, LinkAction> last =
                changes.getOrDefault(endpoint, Collections.emptyNavigableMap()).floorEntry(link);
        return last != null && last.getValue() instanceof LinkAction.Add added
                ? Optional.of(added.role())
                : Optional.empty();
    }

    @Override
    public synchronized MemberRights rightsOf(Endpoint endpoint, long link) {
        Map.Entry<Long, LinkAction> last =
                changes.getOrDefault(endpoint, Collections.emptyNavigableMap()).floorEntry(link);
        long asMember = last != null && last.getValue() instanceof LinkAction.Remove ? last.getKey() - 1 : link;
        return rights.of(endpoint, asMember);
    }

    @Override
    public synchronized boolean hasFlows(long link) {
        return link >= upgradeLink;
    }

    @Override
    public synchronized boolean hasSecondRules(long link) {
        return link >= secondRulesLink;
    }

    @Override
    public synchronized Optional<HistoryPolicy> resizedLimits(long link) {
        return Optional.ofNullable(resizes.floorEntry(link)).map(Map.Entry::getValue);
    }

    /** Returns the limits with which the queue was created, and with which its ledger begins. */
    HistoryPolicy firstLimits() {
        LinkContent last = epochs.sealingState().link().content();
        LinkContent first = last.isResized() ? epochs.storedLinks(1).get(0).content() : last;
        return first.policy().history().orElseThrow();
    }

    /** Returns the last name of a present or former member. */
    public synchronized Optional<MemberName> nameOf(Endpoint endpoint) {
        return names.getOrDefault(endpoint, Optional.empty());
    }
}
