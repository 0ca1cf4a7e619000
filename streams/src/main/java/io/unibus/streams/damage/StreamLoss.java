package io.unibus.streams.damage;

import java.time.Instant;

/**
 * Damage to a stream of which no whole replica is left.
 *
 * @param first no sequence before this one is lost
 * @param last no sequence after this one is lost; less than {@code first} if no record is known to be lost
 * @param foundAt when the last part of the damage was found
 * @param isAccepted whether the operator has accepted the loss, which brings nothing back
 * @param isTotal whether the stream was lost as a whole, so that no range says what it had
 */
public record StreamLoss(String stream, long first, long last, Instant foundAt, boolean isAccepted, boolean isTotal) {}
