/** What the tests of all modules share: their tiers, the limit of their waits, their ports, and their turns on the machine. */
@NullMarked
package io.unibus.testsupport;

import org.jspecify.annotations.NullMarked;
