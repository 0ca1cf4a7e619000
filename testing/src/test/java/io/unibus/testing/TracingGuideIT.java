package io.unibus.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.unibus.client.call.OperationHook;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.testsupport.HangLimit;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java hook of {@code docs/guides/workers.md} with OpenTelemetry. */
final class TracingGuideIT {
    private static final String SOURCE = """
            package io.unibus.testing;

            import io.opentelemetry.api.trace.*;
            import io.opentelemetry.api.trace.propagation.*;
            import io.opentelemetry.context.*;
            import io.opentelemetry.context.propagation.*;
            import io.unibus.client.call.*;
            import io.unibus.client.job.*;
            import java.util.Map;

            final class TracingExample {
                static OperationHook hook(Tracer tracer) {
                    BLOCK
                    return traced;
                }
            }
            """;

    @RegisterExtension
    final TestBus bus = new TestBus();

    @Test
    void aHandlerContinuesTheTraceOfItsSubmitter(@TempDir Path directory) throws Exception {
        try (SdkTracerProvider provider = SdkTracerProvider.builder().build()) {
            Tracer tracer = provider.get("reports");
            OperationHook hook = hookOfPage(tracer, directory);
            bus.queue("team.jobs", "alice");
            JobQueue jobs = bus.connect("alice", builder -> builder.hook(hook))
                    .room("team.jobs")
                    .jobs();
            jobs.work("report", job -> job.reply(Span.current().getSpanContext().getTraceId()));
            Span weekly = tracer.spanBuilder("weekly report").startSpan();

            JobHandle job = Context.root()
                    .with(weekly)
                    .wrapSupplier(() -> jobs.submit(JobRequest.to("report")))
                    .get();

            assertThat(job.await(HangLimit.DURATION).text())
                    .isEqualTo(weekly.getSpanContext().getTraceId());
        }
    }

    private static OperationHook hookOfPage(Tracer tracer, Path directory) throws Exception {
        String block = Files.readString(Path.of("../docs/guides/workers.md"))
                .replaceFirst("(?s).*?```java\n(TextMapPropagator.*?)```.*", "$1");
        Path source = Files.writeString(directory.resolve("TracingExample.java"), SOURCE.replace("BLOCK", block));
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()))
                .isZero();
        MethodHandles.lookup().defineClass(Files.readAllBytes(directory.resolve("TracingExample$1.class")));
        return (OperationHook) MethodHandles.lookup()
                .defineClass(Files.readAllBytes(directory.resolve("TracingExample.class")))
                .getDeclaredMethod("hook", Tracer.class)
                .invoke(null, tracer);
    }
}
