/**
 * The audit log: who requested which change, and which changes are in the store.
 *
 * <p>Refusals are logged only up to a rate, so that callers without permissions cannot push changes out of the log.
 * Lines are not synced to disk one by one. A node that cannot write the log reports this once at {@code WARN}, and at
 * {@code ERROR} when lines are lost. It continues, because a full disk must not keep an admin from revoking somebody.
 */
@NullMarked
package io.unibus.node.audit;

import org.jspecify.annotations.NullMarked;
