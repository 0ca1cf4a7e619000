package io.unibus.cli.gateway;

import io.unibus.cli.options.ArgumentConverters;
import io.unibus.protocol.internal.text.SavedText;
import java.io.File;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads {@code --socket} as the libraries read {@code UNIBUS_GATEWAY}, so that one text means one socket. */
final class SocketPathConverter implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
        File literal = new File(text);
        if (literal.exists() && !literal.isFile() && !literal.isDirectory()) {
            return literal.toPath();
        }
        String bare = SavedText.unquote(SavedText.strip(text)).replaceFirst("^unix:(//)?", "");
        if (bare.isEmpty()) {
            throw new TypeConversionException("it is empty: name a file for the socket");
        }
        return new ArgumentConverters.ToPath().convert(bare);
    }
}
