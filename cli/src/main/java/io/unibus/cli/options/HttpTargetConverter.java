package io.unibus.cli.options;

import io.unibus.gateway.forward.HttpTarget;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the URL of a server. Its errors do not repeat the URL, which may hold a secret. */
public final class HttpTargetConverter implements ITypeConverter<HttpTarget> {
    @Override
    public HttpTarget convert(String text) {
        try {
            return HttpTarget.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
