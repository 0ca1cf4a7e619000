package io.unibus.gateway.json;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The fields of a small object that is built one by one. Immutable. A further field copies a short array and no hash table. */
final class FewFields extends AbstractMap<String, Json> {
    private static final int MOST = 16;

    private final List<Map.Entry<String, Json>> fields;

    /** @param fields not copied */
    FewFields(List<Map.Entry<String, Json>> fields) {
        this.fields = fields;
    }

    boolean canAdd(String name) {
        for (Map.Entry<String, Json> field : fields) {
            if (field.getKey().equals(name)) {
                return false;
            }
        }
        return fields.size() < MOST;
    }

    FewFields plus(String name, Json value) {
        List<Map.Entry<String, Json>> more = new ArrayList<>(fields.size() + 1);
        more.addAll(fields);
        more.add(Map.entry(name, value));
        return new FewFields(more);
    }

    @Override
    public Set<Map.Entry<String, Json>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, Json>> iterator() {
                return fields.iterator();
            }

            @Override
            public int size() {
                return fields.size();
            }
        };
    }
}
