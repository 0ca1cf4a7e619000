package io.unibus.client.internal.run.error;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.run.error.StoredErrors.Restored;
import io.unibus.client.job.JobFailureException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.math.BigDecimal;
import java.net.HttpRetryException;
import java.net.URISyntaxException;
import java.nio.charset.MalformedInputException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.text.ParseException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UnknownFormatConversionException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class StoredErrorsTest {
    private static final ClassLoader LOADER = StoredErrorsTest.class.getClassLoader();
    private static final AtomicInteger MADE = new AtomicInteger();
    private static final AtomicInteger INITIALIZED = new AtomicInteger();

    /** Has the shape of Spring's exceptions for a response, and adds to its message as those of AWS do. */
    static class ResponseException extends RuntimeException {
        final int status;
        final Comparable<DayOfWeek> day = DayOfWeek.valueOf("MONDAY");
        final byte[] body = "{\"error\":\"ü\"}".getBytes(UTF_8);
        final Map<String, List<BigDecimal>> limits = Map.of("daily", List.of(new BigDecimal("1.50")));
        final Map<String, String> headers = Map.of("X-Key", "SECRET");
        final String apiKey = String.valueOf("SECRET");
        final Object client = new AtomicReference<>("SECRET");

        ResponseException(int status) {
            super("refused");
            this.status = status;
            MADE.incrementAndGet();
        }

        @Override
        public String getMessage() {
            return "bank: " + super.getMessage() + " (" + status + ")";
        }
    }

    /** Is an exception of a driver. */
    public static final class DriverException extends SQLException {
        public DriverException() {
            super("duplicate", "23505", 7);
        }
    }

    static final class NoException {
        static {
            INITIALIZED.incrementAndGet();
        }

        private NoException() {}
    }

    private static Restored again(Throwable error) throws UnrestorableException {
        String text = StoredErrors.freeze(error);
        assertThat(text.getBytes(UTF_8)).hasSizeLessThanOrEqualTo(4_096);
        assertThat(text).doesNotContain("SECRET");
        return StoredErrors.thaw(text, LOADER);
    }

    @Test
    void errorKeepsItsClassMessageAndPlainFieldsWithoutItsConstructor() throws Exception {
        ResponseException error = new ResponseException(429);
        int made = MADE.get();

        Restored restored = again(error);

        assertThat(restored.error())
                .isExactlyInstanceOf(ResponseException.class)
                .hasMessage("bank: refused (429)");
        ResponseException same = (ResponseException) restored.error();
        assertThat(List.of(same.status, same.day, same.limits)).isEqualTo(List.of(429, error.day, error.limits));
        assertThat(same.body).isEqualTo(error.body);
        assertThat(MADE).hasValue(made);
        assertThat(restored.missingFields())
                .map(name -> name.replace("StoredErrorsTest$ResponseException.", ""))
                .containsExactlyInAnyOrder("headers", "apiKey", "client");
    }

    static final class LinkException extends Exception {
        final String url = String.valueOf("https://shop/pay?token=t1");
        final String authorizationCode = String.valueOf("A1");
        final List<Integer> ids = Collections.nCopies(80, 7);
        final String page = "x".repeat(5_000);
        final List<String> rows = Collections.nCopies(200, "x".repeat(40));
        final Map<String, String> response = Map.of("next", "https://shop/?key=SECRET");
    }

    @Test
    void plainFieldsComeBackUnchangedBesideThoseThatDoNotFit() throws Exception {
        LinkException error = new LinkException();

        Restored restored = again(error);

        LinkException same = (LinkException) restored.error();
        assertThat(List.of(same.url, same.authorizationCode, same.ids)).isEqualTo(List.of(error.url, "A1", error.ids));
        assertThat(restored.missingFields())
                .map(name -> name.replace("StoredErrorsTest$LinkException.", ""))
                .containsExactlyInAnyOrder("page", "rows", "response");
    }

    @Test
    void messageOfAnOwnErrorIsRedacted() throws Exception {
        String message = "https://shop/?key=SECRET";

        assertThat(again(new CallException("gone", message)).error()).hasMessage("https://shop/?key=***");
        assertThat(again(JobFailureException.permanent("gone", message)).error())
                .hasMessage("https://shop/?key=***");
    }

    @Test
    void errorsOfTheJdkComeBackAlike() throws Exception {
        IOException cause = new IOException("no route");
        for (Throwable error : List.of(
                new NoSuchFileException("a.txt", "b.txt", "gone"),
                new InvalidPathException("a", "bad", 0),
                new URISyntaxException("a b", "bad", 1),
                new HttpRetryException("again", 307, "/next"),
                new ParseException("bad", 3),
                new DateTimeParseException("bad", "noon", 2),
                new MalformedInputException(3), // its module is not open, and its message reads its field
                new UnknownFormatConversionException("q"),
                new InvocationTargetException(cause),
                new UncheckedIOException(cause),
                new CompletionException(cause),
                new NullPointerException(),
                new AssertionError("no"),
                new ProblemException(404, "room-not-found", "no such room"))) {
            Restored restored = again(error);

            assertThat(restored.error()).hasSameClassAs(error).hasToString(error.toString());
            assertThat(String.valueOf(restored.error().getCause())).isEqualTo(String.valueOf(error.getCause()));
            assertThat(restored.missingFields()).isEmpty();
        }
    }

    @Test
    void causeKeepsItsStateAndItsSuppressedErrors() throws Exception {
        SQLException cause = new SQLIntegrityConstraintViolationException("{\"token\": \"SECRET\"}", "23505", 7);
        cause.addSuppressed(new IOException("https://me:SECRET@db/?password=SECRET&n=1"));

        Throwable restored = again(new CompletionException(cause.getClass().getName(), cause))
                .error();

        assertThat(restored.getCause()).isInstanceOfSatisfying(SQLIntegrityConstraintViolationException.class, sql -> {
            assertThat(sql.getSQLState() + " " + sql.getErrorCode()).isEqualTo("23505 7");
            assertThat(sql.getSuppressed()[0]).hasMessage("https://***@db/?password=***&n=1");
        });
    }

    @Test
    void errorKeepsThePlaceWhereItFirstHappened() throws Exception {
        StackTraceElement place = new StackTraceElement("shop.Bank", "charge", "Bank.java", 12);
        IOException error = new IOException();
        error.setStackTrace(new StackTraceElement[] {new StackTraceElement("java.net.Socket", "read", null, 1), place});

        assertThat(again(error).error().getStackTrace()).containsExactly(place);
    }

    @Test
    void ownErrorsHaveOneFormInAllLanguages() throws Exception {
        Map<String, RuntimeException> forms = Map.of(
                "", new CallException("declined", "no"),
                ",\"permanent\":true", JobFailureException.permanent("declined", "no"),
                ",\"delay_ms\":1500", JobFailureException.retryAfter(Duration.ofMillis(1_500), "declined", "no"));
        for (Map.Entry<String, RuntimeException> form : forms.entrySet()) {
            String start = "{\"code\":\"declined\",\"message\":\"no\"" + form.getKey();
            Throwable ofPython = StoredErrors.thaw(
                            start + ",\"python\":[\"shop:Other\"],\"at\":[\"a (b.py:1)\"]}", LOADER)
                    .error();

            assertThat(StoredErrors.freeze(form.getValue())).startsWith(start);
            assertThat(StoredErrors.freeze(ofPython)).isEqualTo(start + ",\"at\":[]}");
        }
    }

    @Test
    void localAndAnonymousClassesComeBack() throws Exception {
        String order = String.valueOf(17);
        final class LocalException extends Exception {
            @Override
            public String getMessage() {
                return "order " + order;
            }
        }
        IOException anonymous = new IOException("no") {};

        assertThat(again(new LocalException()).error())
                .isInstanceOf(LocalException.class)
                .hasMessage("order 17");
        assertThat(again(anonymous).error()).hasSameClassAs(anonymous);
    }

    @Test
    void classComesFromTheHandlersLoaderOrIsReplacedByTheFirstThatItCouldName() throws Exception {
        String name = DriverException.class.getName();
        final class PluginLoader extends ClassLoader {
            Class<?> define() throws IOException {
                try (InputStream in =
                        Objects.requireNonNull(LOADER.getResourceAsStream(name.replace('.', '/') + ".class"))) {
                    byte[] bytes = in.readAllBytes();
                    return defineClass(name, bytes, 0, bytes.length);
                }
            }
        }
        PluginLoader plugin = new PluginLoader();
        Class<?> own = plugin.define();
        String text = StoredErrors.freeze(new DriverException());
        String ofHiddenClass = text.replace('"' + name + '"', "\"plugin.Hidden\",\"java.sql.SQLException\"");

        assertThat(StoredErrors.thaw(text, plugin).error().getClass()).isEqualTo(own);
        assertThat(StoredErrors.thaw(ofHiddenClass, LOADER).error())
                .isInstanceOfSatisfying(
                        SQLException.class, sql -> assertThat(sql.getSQLState()).isEqualTo("23505"));
    }

    @Test
    void anyErrorFitsAndALongTextKeepsBothEnds() throws Exception {
        IOException first = new IOException("a" + "ü".repeat(100_000) + "z");
        first.initCause(new IOException(first));
        IOException unprintable = new IOException() {
            @Override
            public String getMessage() {
                throw new NoClassDefFoundError();
            }
        };

        assertThat(again(first).error()).hasMessageMatching("aü+\\[\\.\\.\\.]ü+z");
        assertThat(again(unprintable).error().getClass()).isEqualTo(unprintable.getClass());
    }

    @Test
    void dataThatIsNoErrorIsRefused() {
        for (String text : List.of(
                "",
                "[]",
                "[".repeat(4_000),
                "{\"python\":[\"builtins:KeyError\"]}",
                "{\"java\":[\"shop.Renamed\"],\"fields\":{}}",
                "{\"java\":[\"java.lang.VirtualMachineError\"],\"fields\":{}}",
                "{\"java\":[\"io.unibus.client.job.JobSleepException\"],\"fields\":{}}",
                "{\"java\":[\"" + NoException.class.getName() + "\"],\"fields\":{}}",
                "{\"code\":\"failed\",\"message\":\"" + "x".repeat(5_000) + "\"}")) {
            assertThrows(UnrestorableException.class, () -> StoredErrors.thaw(text, LOADER), text);
        }
        assertThat(INITIALIZED).hasValue(0);
    }
}
