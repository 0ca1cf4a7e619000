package io.unibus.node;

import dagger.Module;
import dagger.Provides;
import io.unibus.node.damage.KnownDamage;
import io.unibus.streams.damage.StreamDamage;

/** Provides what the readers of streams know of damage. */
@Module
final class DamageModule {
    private DamageModule() {}

    @Provides
    static StreamDamage streamDamage(KnownDamage known) {
        return known;
    }
}
