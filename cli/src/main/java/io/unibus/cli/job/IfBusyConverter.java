package io.unibus.cli.job;

import io.unibus.client.job.IfBusy;
import io.unibus.gateway.view.JsonViews;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the value of {@code --if-busy}. */
final class IfBusyConverter implements ITypeConverter<IfBusy> {
    @Override
    public IfBusy convert(String text) {
        return Stream.of(IfBusy.values())
                .filter(choice -> JsonViews.word(choice).equals(text.strip()))
                .findAny()
                .orElseThrow(
                        () -> new TypeConversionException("it must be wait, skip or replace, not '" + text + "'"));
    }
}
