package io.unibus.client.internal.queue.cron;

import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.constraint.FieldConstraintsBuilder;
import com.cronutils.model.field.expression.Always;
import com.cronutils.model.field.expression.Between;
import com.cronutils.model.field.expression.Every;
import com.cronutils.model.field.expression.FieldExpression;
import com.cronutils.model.field.expression.On;
import com.cronutils.model.field.value.FieldValue;
import com.cronutils.model.field.value.IntegerFieldValue;
import com.cronutils.parser.CronParserField;
import io.unibus.protocol.MalformedException;
import java.util.BitSet;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A field of a cron line, with the values that it allows. Only the parser of cron-utils is used: its computation of
 * times needs SLF4J, which prints a warning in every program that has no provider for it.
 */
enum CronColumn {
    SECOND(CronFieldName.SECOND, 0, 59, ""),
    MINUTE(CronFieldName.MINUTE, 0, 59, ""),
    HOUR(CronFieldName.HOUR, 0, 23, ""),
    DAY_OF_MONTH(CronFieldName.DAY_OF_MONTH, 1, 31, ""),
    MONTH(CronFieldName.MONTH, 1, 12, " or JAN to DEC"),
    DAY_OF_WEEK(CronFieldName.DAY_OF_WEEK, 0, 7, " or SUN to SAT");

    /** The part of the parser's syntax that a crontab has. */
    private static final Pattern CRONTAB_ITEM =
            Pattern.compile("(\\*|([0-9]+|[A-Z]{3})(-([0-9]+|[A-Z]{3}))?)(/[0-9]+)?");

    private final CronFieldName field;
    private final int first;
    private final int last;
    private final String names;

    CronColumn(CronFieldName field, int first, int last, String names) {
        this.field = field;
        this.first = first;
        this.last = last;
        this.names = names;
    }

    /**
     * Returns the values that a text selects. Sunday is 0.
     *
     * @throws MalformedException when the text is not valid for this field
     */
    BitSet parse(String text) {
        CronParserField parser = new CronParserField(
                field,
                FieldConstraintsBuilder.instance()
                        .forField(field)
                        .withValidRange(first, last)
                        .createConstraintsInstance());
        BitSet values = new BitSet();
        try {
            for (String item : text.toUpperCase(Locale.ROOT).split(",", -1)) {
                require(CRONTAB_ITEM.matcher(item).matches());
                select(parser.parse(item).getExpression(), values);
            }
        } catch (IllegalArgumentException e) {
            throw new MalformedException(
                    "cron line",
                    "its " + name().toLowerCase(Locale.ROOT).replace('_', ' ') + " '" + text + "' is not valid: use "
                            + first + " to " + last + names
                            + ", *, a list like 1,3, a rising range like 1-5, or a step like */2");
        }
        return values;
    }

    private void select(FieldExpression item, BitSet values) {
        FieldExpression range = item instanceof Every every ? every.getExpression() : item;
        int step = item instanceof Every every ? every.getPeriod().getValue() : 1;
        int from = first;
        int to = last;
        if (range instanceof Between between) {
            from = number(between.getFrom());
            to = number(between.getTo());
        } else if (range instanceof On on) {
            from = number(on.getTime());
            to = item instanceof Every ? last : from;
        } else {
            require(range instanceof Always);
        }
        if (this == DAY_OF_WEEK && from == last && (to < last || (range instanceof On && item instanceof Every))) {
            from = first; // the parser reads SUN as 7
        }
        require(from <= to && step >= 1 && step <= last - first + 1);
        for (int value = from; value <= to; value += step) {
            values.set(this == DAY_OF_WEEK ? value % 7 : value);
        }
    }

    private int number(FieldValue<?> value) {
        int number = value instanceof IntegerFieldValue integer ? integer.getValue() : -1;
        require(number >= first && number <= last);
        return number;
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException();
        }
    }
}
