package io.unibus.client.internal.relay;

/**
 * The part of a service's slots that belongs to one worker, such as a program of a shared gateway.
 *
 * @param owner stands for the worker, and is only compared
 * @param total the handlers that the worker runs at once in all its services
 */
public record SlotShare(Object owner, int slots, int total) {
    private static final Object NOBODY = new Object();

    /** All slots of a service that has no limit but its own. */
    public static final SlotShare ALL = withoutTotal(Integer.MAX_VALUE);

    /** A job that has a slot. */
    public interface Holder {
        SlotShare share();
    }

    /** Returns the common share of the workers that have no total. */
    public static SlotShare withoutTotal(int slots) {
        return new SlotShare(NOBODY, slots, Integer.MAX_VALUE);
    }

    public boolean hasTotal() {
        return !owner.equals(NOBODY);
    }
}
