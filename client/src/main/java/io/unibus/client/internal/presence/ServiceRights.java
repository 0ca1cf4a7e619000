package io.unibus.client.internal.presence;

import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.message.Announcement;

/** Decides who may offer and call a service. */
public final class ServiceRights {
    public static final String OUTPUT_PREFIX = "unibus/output/";

    private ServiceRights() {}

    public static boolean mayOffer(MemberRights rights, Announcement.Service service) {
        return service.takesJobs() ? rights.mayServe(service.name()) : mayServe(rights, service.name());
    }

    public static boolean mayServe(MemberRights rights, String service) {
        return rights.mayServe(service) || isOfLibrary(service);
    }

    public static boolean mayCall(MemberRights rights, String service) {
        return rights.mayCall(service) || isOfLibrary(service);
    }

    /** Returns whether programs do not see a service for calls. Its calls go on while a client closes, and do not delay that. */
    public static boolean isHidden(String service) {
        return service.startsWith(OUTPUT_PREFIX);
    }

    static boolean isHidden(Announcement.Service service) {
        return !service.takesJobs() && isHidden(service.name());
    }

    private static boolean isOfLibrary(String service) {
        return service.startsWith("port-process/") || isHidden(service);
    }
}
