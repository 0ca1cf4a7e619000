package io.unibus.store.nats;

/** The subjects of the JetStream API. The name of a stream follows those that end with a dot. */
public final class ApiSubjects {
    public static final String CREATE = "$JS.API.STREAM.CREATE.";
    public static final String RESTORE = "$JS.API.STREAM.RESTORE.";
    public static final String INFO = "$JS.API.STREAM.INFO.";
    public static final String PURGE = "$JS.API.STREAM.PURGE.";
    public static final String LIST = "$JS.API.STREAM.LIST";
    public static final String NAMES = "$JS.API.STREAM.NAMES";

    /** Only a server that takes itself for the stream's leader answers. */
    public static final String LEADER_GET = "$JS.API.STREAM.MSG.GET.";
    /** Any replica answers, also a stale one. */
    public static final String DIRECT_GET = "$JS.API.DIRECT.GET.";

    public static final String STEP_DOWN = "$JS.API.STREAM.LEADER.STEPDOWN.";
    public static final String META_STEP_DOWN = "$JS.API.META.LEADER.STEPDOWN";
    public static final String REMOVE_SERVER = "$JS.API.SERVER.REMOVE";

    private ApiSubjects() {}
}
