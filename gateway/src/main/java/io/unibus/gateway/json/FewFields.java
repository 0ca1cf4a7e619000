package io.unibus.gateway.json;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/** The fields of a small object that is built one by one. Immutable. A further field copies a short array and no hash table. */
final class FewFields extends AbstractMap<String, Json> {
    static final FewFields NONE = new FewFields(new Field[0]);

    private static final int MOST = 48;

    private static final class Field extends SimpleImmutableEntry<String, Json> {
        Field(String name, Json value) {
            super(name, value);
        }
    }

    private final Field[] fields;

    private FewFields(Field[] fields) {
        this.fields = fields;
    }

    /** Returns false if it is full, or may have the name already. */
    boolean canAdd(String name) {
        int hash = name.hashCode();
        for (Field field : fields) {
            if (field.getKey().hashCode() == hash) {
                return false;
            }
        }
        return fields.length < MOST;
    }

    FewFields plus(String name, Json value) {
        Field[] more = new Field[fields.length + 1];
        System.arraycopy(fields, 0, more, 0, fields.length);
        more[fields.length] = new Field(name, value);
        return new FewFields(more);
    }

    @Override
    public Set<Map.Entry<String, Json>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, Json>> iterator() {
                return Arrays.<Map.Entry<String, Json>>asList(fields).iterator();
            }

            @Override
            public int size() {
                return fields.length;
            }
        };
    }
}
