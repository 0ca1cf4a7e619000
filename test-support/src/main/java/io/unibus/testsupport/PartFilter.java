package io.unibus.testsupport;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Selects the tests of the parts in {@code -Dunibus.parts}, without the classes that have passed according to the
 * {@link ResultFile}. Without that property, as in an IDE, it selects all tests.
 */
public final class PartFilter implements PostDiscoveryFilter {
    private final List<String> wanted;
    private final PartTable table;
    private final Set<String> passed;

    public PartFilter() {
        this(System.getProperty("unibus.parts", ""));
    }

    private PartFilter(String parts) {
        this(
                parts,
                parts.isEmpty() ? PartTable.parse(List.of()) : PartTable.load(),
                ResultFile.ofThisRun().map(ResultFile::passedClasses).orElse(Set.of()));
    }

    PartFilter(String parts, PartTable table, Set<String> passed) {
        this.wanted = parts.isEmpty() ? List.of() : List.of(parts.split(",", -1));
        this.table = table;
        this.passed = passed;
        if (!table.parts().containsAll(wanted)) {
            throw new IllegalArgumentException("unibus.parts is " + parts + ": choose from " + table.parts());
        }
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (wanted.isEmpty() || !(test.getSource().orElse(null) instanceof MethodSource method)) {
            return FilterResult.includedIf(true);
        }
        Class<?> owner = outermostClass(test, method.getJavaClass());
        Set<String> parts = table.partsOf(owner.getSimpleName(), method.getMethodName());
        return FilterResult.includedIf(!Collections.disjoint(parts, wanted) && !passed.contains(owner.getName()));
    }

    /** Follows the tree of tests and not the source, since a nested class can be inherited from a contract. */
    private static Class<?> outermostClass(TestDescriptor test, Class<?> inner) {
        Class<?> own = test.getSource().orElse(null) instanceof ClassSource source ? source.getJavaClass() : inner;
        return test.getParent().isPresent() ? outermostClass(test.getParent().get(), own) : own;
    }
}
