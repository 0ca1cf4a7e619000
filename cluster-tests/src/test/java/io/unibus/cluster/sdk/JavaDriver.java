package io.unibus.cluster.sdk;

import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.From;
import io.unibus.client.MessageHistory;
import io.unibus.client.RoomMessage;
import io.unibus.client.UnibusClient;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries out the commands of a {@link Driver} with the Java library. Each instance is one command, on a thread of its own. */
final class JavaDriver {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final HistoryPolicy LIMITS = new HistoryPolicy(HOUR, 16L << 20);

    private final UnibusClient bus;
    private final String number;
    private final List<String> words;

    private JavaDriver(UnibusClient bus, List<String> line) {
        this.bus = bus;
        this.number = line.get(0);
        this.words = line.subList(1, line.size());
    }

    /** @param args the profile */
    public static void main(String[] args) throws IOException {
        Map<String, Thread> tasks = new HashMap<>();
        try (UnibusClient bus = UnibusClient.connect(args[0]);
                BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                List<String> words = List.of(line.split(" ", -1));
                Thread task = tasks.computeIfAbsent(words.get(0), n -> new Thread(new JavaDriver(bus, words)::run));
                if (words.get(1).equals("stop")) {
                    task.interrupt();
                } else {
                    task.start();
                }
            }
            tasks.values().forEach(Thread::interrupt);
        }
    }

    private void run() {
        try {
            carryOut();
        } catch (InterruptedException stopped) {
            // The thread ends here.
        } catch (CallException e) {
            if (!Thread.interrupted()) {
                say("error", e.code(), lower(e.ran()));
            }
        } catch (Exception e) {
            say("unexpected", e);
        }
        say("end");
    }

    private void carryOut() throws Exception {
        switch (words.get(0)) {
            case "whoami" -> say(bus.endpoint().nkey());
            case "create" -> create(RoomPolicy.DEFAULT.withHistory(LIMITS));
            case "create-queue" -> create(RoomPolicy.DEFAULT.withQueue(LIMITS));
            case "publish" -> {
                CallPart content = content(2);
                say(room().publish(content.type(), content.bytes())
                        .get()
                        .position()
                        .orElseThrow());
            }
            case "subscribe" -> keepOpen(room().subscribe(start(words.get(2)), this::report));
            case "history" -> history();
            case "serve" -> keepOpen(room().serve(words.get(2), this::handle));
            case "request" -> {
                CallReply reply = room().request(request());
                say(reply.worker().endpoint().nkey(), show(reply.type(), reply.bytes()));
            }
            case "stream" -> stream();
            case "chat" -> chat();
            case "present" -> room().present().forEach(instance -> say(show(instance)));
            case "presence" -> keepOpen(room().onPresence(event -> say(lower(event.kind()), show(event.instance()))));
            case "work" -> keepOpen(room().jobs().work(words.get(2), this::work));
            case "submit" -> submit();
            case "jobs" -> room().jobs().list().forEach(job -> say(job.id(), lower(job.state())));
            default -> throw new IllegalArgumentException("no command " + words.get(0));
        }
    }

    private void create(RoomPolicy policy) {
        BusRoom room = bus.createRoom(Optional.empty(), policy);
        room.invite(new Endpoint(words.get(1)));
        say(room.id().value());
    }

    private void keepOpen(AutoCloseable opened) throws Exception {
        try (opened) {
            say("open");
            new CountDownLatch(1).await();
        }
    }

    private void history() {
        try (MessageHistory history = room().history(start(words.get(2)))) {
            history.forEach(this::report);
        }
    }

    private void stream() {
        try (OutgoingCall call = room().stream(request())) {
            call.forEach(this::report);
        }
    }

    private void chat() {
        try (OutgoingCall call = room().call(words.get(2))) {
            for (int i = 3; i < words.size(); i++) {
                call.send(content(i).type(), content(i).bytes());
                report(call.next().orElseThrow());
            }
            call.finish();
            call.forEach(this::report);
        }
    }

    private void submit() {
        JobHandle job = room().jobs()
                .submit(JobRequest.to(words.get(2))
                        .bytes(content(3).type(), content(3).bytes())
                        .key(words.get(4))
                        .attempts(1));
        say(job.id());
        JobResult result = job.await(HOUR);
        say(result.worker().nkey(), show(result.type(), result.bytes()));
    }

    private void handle(IncomingCall call) throws InterruptedException {
        switch (call.service()) {
            case "echo" -> {
                say(call.caller().endpoint().nkey(), call.headers().getOrDefault("trace", "none"));
                call.reply(MessageType.BYTES, call.bytes());
            }
            case "count" -> {
                for (int i = 0, count = Integer.parseInt(call.text()); i < count; i++) {
                    call.send(Integer.toString(i));
                }
            }
            case "mirror" -> {
                call.forEach(part -> call.send(part.type(), part.bytes()));
                call.reply("bye");
            }
            case "refuse" -> throw new CallException("not-found", "no such build");
            case "hang" -> {
                try {
                    call.send("began");
                    new CountDownLatch(1).await();
                } finally {
                    say("interrupted");
                }
            }
            default -> throw new IllegalStateException("a fault of the handler");
        }
    }

    private void work(IncomingJob job) {
        if (job.service().equals("refuse")) {
            throw new CallException("not-found", "no such build");
        }
        say(job.id(), job.attempt(), job.submitter().nkey(), show(job.type(), job.bytes()));
        job.reply(MessageType.BYTES, job.bytes());
    }

    private BusRoom room() {
        return bus.room(words.get(1));
    }

    private CallRequest request() {
        return CallRequest.to(words.get(2))
                .bytes(content(3).type(), content(3).bytes())
                .timeout(Duration.ofMillis(Long.parseLong(words.get(4))))
                .header("trace", "t-1");
    }

    private CallPart content(int index) {
        String[] halves = words.get(index).split(":", -1);
        return new CallPart(new MessageType(halves[0]), HexFormat.of().parseHex(halves[1]));
    }

    private static From start(String word) {
        return switch (word) {
            case "now" -> From.now();
            case "beginning" -> From.beginning();
            case "saved" -> From.saved("reader").orElse(From.now());
            default -> From.after(Long.parseLong(word));
        };
    }

    private void report(RoomMessage message) {
        say(
                message.position().orElseThrow(),
                message.sender().orElseThrow().nkey(),
                show(message.type(), message.bytes()));
    }

    private void report(CallPart part) {
        say(show(part.type(), part.bytes()));
    }

    static String show(MessageType type, byte[] bytes) {
        return type.value() + ":" + HexFormat.of().formatHex(bytes);
    }

    private static String show(InstanceInfo instance) {
        return instance.endpoint().nkey() + " "
                + instance.services().stream().map(ServiceInfo::name).collect(Collectors.joining(",", "[", "]"));
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private void say(Object... report) {
        System.out.println(number + " " + Stream.of(report).map(String::valueOf).collect(Collectors.joining(" ")));
    }
}
