package io.unibus.node;

import dagger.Module;
import dagger.Provides;
import io.unibus.streams.damage.StreamDamage;

/** Provides the parts that find and repair damage to the disk. */
@Module
final class DamageModule {
    private DamageModule() {}

    @Provides
    static StreamDamage streamDamage() {
        return StreamDamage.NONE;
    }
}
