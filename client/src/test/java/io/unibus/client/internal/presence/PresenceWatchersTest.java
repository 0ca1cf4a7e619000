package io.unibus.client.internal.presence;

import static io.unibus.client.call.PresenceEvent.Kind.CAME;
import static io.unibus.client.call.PresenceEvent.Kind.CHANGED;
import static io.unibus.client.call.PresenceEvent.Kind.WENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.PresenceEvent;
import io.unibus.client.internal.runtime.ManualRuntime;
import io.unibus.protocol.Endpoint;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PresenceWatchersTest {
    private final Endpoint member = Identity.generate(new SecureRandom()).endpoint();
    private final ManualRuntime runtime = new ManualRuntime();
    private final List<Throwable> failures = new ArrayList<>();
    private final PresenceWatchers watchers = new PresenceWatchers(runtime, failures::add, failures::add);

    @Test
    void slowHandlerGetsTheNetChangeOfEachInstance() {
        List<String> heard = new ArrayList<>();
        Runnable unused = watchers.add(event -> heard.add(event.instance().id() + " " + event.kind()), List.of());
        for (int i = 0; i < PresenceWatchers.MAX_WAITING; i++) {
            tell("busy", CHANGED);
        }

        tell("busy", CHANGED, WENT);
        tell("brief", CAME, WENT);
        tell("new", CAME, CHANGED);
        tell("back", WENT, CAME);
        runtime.runReady();
        tell("new", WENT);
        runtime.runReady();

        assertThat(heard.subList(PresenceWatchers.MAX_WAITING, heard.size()))
                .containsExactly("busy WENT", "new CAME", "back CHANGED", "new WENT");
        assertThat(failures).isEmpty();
    }

    private void tell(String id, PresenceEvent.Kind... kinds) {
        for (PresenceEvent.Kind kind : kinds) {
            watchers.tell(new PresenceEvent(kind, new InstanceInfo(id, member, Optional.empty(), List.of(), false)));
        }
    }
}
