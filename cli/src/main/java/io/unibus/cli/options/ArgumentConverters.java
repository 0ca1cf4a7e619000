package io.unibus.cli.options;

import io.unibus.cli.value.ByteSize;
import io.unibus.cli.value.GivenPath;
import io.unibus.cli.value.TypedDuration;
import io.unibus.client.From;
import io.unibus.client.internal.host.TypedPath;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.Subject;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.text.TypedUrl;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts arguments to values. A refused argument is reported with the message of the value's own type. */
public final class ArgumentConverters {
    private ArgumentConverters() {}

    public static final class ToEndpoint implements ITypeConverter<Endpoint> {
        @Override
        public Endpoint convert(String text) {
            return convertOrRefuse(() -> Endpoint.parse(text));
        }
    }

    public static final class ToUser implements ITypeConverter<UserReference> {
        @Override
        public UserReference convert(String text) {
            return convertOrRefuse(() -> UserReference.parse(text));
        }
    }

    public static final class ToHandle implements ITypeConverter<Handle> {
        @Override
        public Handle convert(String text) {
            return convertOrRefuse(() -> new Handle(text));
        }
    }

    public static final class ToSubject implements ITypeConverter<Subject> {
        @Override
        public Subject convert(String text) {
            return convertOrRefuse(() -> new Subject(text));
        }
    }

    public static final class ToHistoryAge implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parseDuration(text, "an age like 45s, 30m, 1h or 7d");
        }
    }

    public static final class ToStartPosition implements ITypeConverter<StartPosition> {
        @Override
        public StartPosition convert(String text) {
            return text.equalsIgnoreCase("saved") ? StartPosition.SAVED : parseStart(text, "now, saved, all");
        }
    }

    /** Converts the place of a first start, which cannot be the saved one. */
    public static final class ToFirstStart implements ITypeConverter<StartPosition> {
        @Override
        public StartPosition convert(String text) {
            return parseStart(text, "now, all");
        }
    }

    public static final class ToCount implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (!text.matches("0*[1-9]\\d{0,17}")) {
                throw new TypeConversionException("it must be a whole number from 1, not '" + text + "'");
            }
            return Long.valueOf(text);
        }
    }

    /** Takes a number without a unit for seconds. */
    public static final class ToTimeout implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration timeout = text.strip().matches("\\d{1,9}")
                    ? Duration.ofSeconds(Long.parseLong(text.strip()))
                    : parseDuration(text, "a time like 30s, 5m or 1h");
            if (timeout.toSeconds() == 0) {
                throw new TypeConversionException("it must be at least 1s; leave it out for the default");
            }
            return timeout;
        }
    }

    public static final class ToMessageType implements ITypeConverter<MessageType> {
        @Override
        public MessageType convert(String text) {
            return convertOrRefuse(() -> new MessageType(text));
        }
    }

    public static final class ToByteSize implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return convertOrRefuse(() -> ByteSize.parse(text));
        }
    }

    /** Takes a size, or 0. */
    public static final class ToByteLimit implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return text.strip().equals("0") ? Long.valueOf(0) : new ToByteSize().convert(text);
        }
    }

    /** Reads a path as a node reads its own, so that both mean the same file. */
    public static final class ToAnyPath implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            return convertOrRefuse(
                    () -> Path.of(GivenPath.ofArgument(text, System.getenv()).text()));
        }
    }

    /** Refuses the final slash of a missing directory, which would otherwise be written as a file. */
    public static final class ToPath implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            return convertOrRefuse(() ->
                    TypedPath.toFile(GivenPath.ofArgument(text, System.getenv()).text()));
        }
    }

    /** Refuses an empty name, as a script gives it for an unset variable: it would mean the working directory. */
    public static final class ToDirectory implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            Path directory = new ToAnyPath().convert(text);
            if (directory.toString().isEmpty()) {
                throw new TypeConversionException("it is empty: name a directory");
            }
            return directory;
        }
    }

    public static final class ToNodeUrl implements ITypeConverter<URI> {
        @Override
        public URI convert(String text) {
            try {
                URI url = new URI(text);
                if (url.getHost() != null && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
                    return url;
                }
            } catch (URISyntaxException e) {
                // refused below, like a URI of another kind
            }
            throw new TypeConversionException(
                    "a node's URL is like http://127.0.0.1:8420, not '" + text + "'" + TypedUrl.advice(text));
        }
    }

    public static final class ToNatsUrl implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                URI url = new URI(text);
                if (url.getHost() != null && isBusScheme(url.getScheme()) && url.getUserInfo() == null) {
                    return text;
                }
            } catch (URISyntaxException e) {
                // refused below, like a URI of another kind
            }
            throw new TypeConversionException("the URL of a bus is like nats://127.0.0.1:4222, "
                    + (text.contains("@") ? "without a user" : "not '" + text + "'" + TypedUrl.advice(text)));
        }

        private static boolean isBusScheme(@Nullable String scheme) {
            return "nats".equals(scheme) || "tls".equals(scheme);
        }
    }

    private static StartPosition parseStart(String text, String words) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "now" -> StartPosition.NOW;
            case "all" -> StartPosition.ALL;
            default ->
                new StartPosition(From.ago(parseDuration(text, words + ", or an age like 45s, 30m, 1h or 7d")), false);
        };
    }

    static Duration parseDuration(String text, String expected) {
        return convertOrRefuse(() -> TypedDuration.parse(text))
                .orElseThrow(() -> new TypeConversionException("it must be " + expected + ", not '" + text + "'"));
    }

    static <T> T convertOrRefuse(java.util.function.Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
