/** The ways to verify a node's certificate: by a CA certificate in a file, or by its fingerprint. */
@NullMarked
package io.unibus.cli.trust;

import org.jspecify.annotations.NullMarked;
