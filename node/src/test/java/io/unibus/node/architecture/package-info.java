/** The rules on which packages of all modules may use which. They stand together so that the classes are read once. */
@NullMarked
package io.unibus.node.architecture;

import org.jspecify.annotations.NullMarked;
