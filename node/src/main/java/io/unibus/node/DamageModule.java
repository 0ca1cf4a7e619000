package io.unibus.node;

import dagger.Binds;
import dagger.Module;
import io.unibus.node.damage.KnownDamage;
import io.unibus.streams.damage.StreamDamage;

/** Provides what the readers of streams know of damage. */
@Module
interface DamageModule {
    @Binds
    StreamDamage streamDamage(KnownDamage known);
}
