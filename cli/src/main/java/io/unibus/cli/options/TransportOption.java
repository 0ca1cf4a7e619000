package io.unibus.cli.options;

import io.unibus.client.UnibusClientBuilder;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option that forces one of the two ways to the bus. */
final class TransportOption {
    private enum Transport {
        AUTO,
        NATS,
        WEBSOCKET
    }

    @Option(
            names = "--transport",
            paramLabel = "WAY",
            defaultValue = "${env:UNIBUS_TRANSPORT:-auto}",
            converter = ToTransport.class,
            description = "How to reach the bus: nats (its own port), websocket (/bus at the node's URL), or auto (the"
                    + " first that works). Default: UNIBUS_TRANSPORT, or auto.")
    private Transport transport = Transport.AUTO;

    UnibusClientBuilder applyTo(UnibusClientBuilder builder) {
        return switch (transport) {
            case AUTO -> builder;
            case NATS -> builder.onlyNatsPort();
            case WEBSOCKET -> builder.onlyWebSocket();
        };
    }

    private static final class ToTransport implements ITypeConverter<Transport> {
        @Override
        public Transport convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "auto", "" -> Transport.AUTO;
                case "nats" -> Transport.NATS;
                case "websocket" -> Transport.WEBSOCKET;
                default ->
                    throw new TypeConversionException(
                            "it and UNIBUS_TRANSPORT take auto, nats or websocket, not '" + text + "'");
            };
        }
    }
}
