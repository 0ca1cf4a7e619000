package io.unibus.client.internal.run.error;

import static java.util.Map.entry;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** The values of the JDK that are stored as a text, under the simple name of their type. */
final class PlainValues {
    private static final Map<Class<?>, Function<String, Object>> PARSERS = Map.ofEntries(
            entry(String.class, text -> text),
            entry(Boolean.class, Boolean::valueOf),
            entry(Character.class, text -> text.charAt(0)),
            entry(Byte.class, Byte::valueOf),
            entry(Short.class, Short::valueOf),
            entry(Integer.class, Integer::valueOf),
            entry(Long.class, Long::valueOf),
            entry(Float.class, Float::valueOf),
            entry(Double.class, Double::valueOf),
            entry(BigDecimal.class, BigDecimal::new),
            entry(BigInteger.class, BigInteger::new),
            entry(byte[].class, text -> text.getBytes(StandardCharsets.ISO_8859_1)),
            entry(UUID.class, UUID::fromString),
            entry(URI.class, URI::create),
            entry(Path.class, text -> Path.of(text)),
            entry(Charset.class, Charset::forName),
            entry(Currency.class, text -> Currency.getInstance(text)),
            entry(Duration.class, Duration::parse),
            entry(Instant.class, Instant::parse),
            entry(LocalDate.class, LocalDate::parse),
            entry(LocalDateTime.class, LocalDateTime::parse),
            entry(OffsetDateTime.class, OffsetDateTime::parse),
            entry(ZonedDateTime.class, ZonedDateTime::parse));

    private PlainValues() {}

    static Optional<String> typeOf(Object value) {
        return PARSERS.keySet().stream()
                .filter(type -> type.isInstance(value))
                .map(Class::getSimpleName)
                .findFirst();
    }

    static String textOf(Object value) {
        return value instanceof byte[] bytes ? new String(bytes, StandardCharsets.ISO_8859_1) : value.toString();
    }

    /** Returns a value; empty for an unknown type, or a text that is no such value on this machine. */
    static Optional<Object> parse(String type, String text) {
        try {
            return PARSERS.entrySet().stream()
                    .filter(parser -> parser.getKey().getSimpleName().equals(type))
                    .findFirst()
                    .map(parser -> parser.getValue().apply(text));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }
}
