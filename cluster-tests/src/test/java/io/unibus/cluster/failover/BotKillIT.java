package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A bot that handles a hundred messages a second is killed again and again, and misses none.
 *
 * <p>Long variant: {@code -Dunibus.bot.kills=50} (a bot with a saved position is killed).
 */
@Tag("alone")
final class BotKillIT {
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int LONGEST_LIFE_MILLIS = 1_500;
    /** Less than a bot takes to start. */
    private static final Duration SHORT_AGE = Duration.ofMillis(400);
    /** Between the look at a message's age and the line that the bot writes. */
    private static final Duration HAND_OVER = Duration.ofMillis(200);

    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 64L << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @SuppressWarnings("NullAway.Init")
    private Process last;

    /** A message that the bot has handled, as it wrote it down. */
    private record Handled(int number, String id, long ageMillis) {
        static Handled parse(String line) {
            String[] fields = line.split(" ", -1);
            return new Handled(Integer.parseInt(fields[0]), fields[1], Long.parseLong(fields[2]));
        }
    }

    @Test
    void nothingIsLostAndAtMostOneMessageComesAgain() throws Exception {
        int said = speakWhileKilling(Duration.ofHours(1));

        Await.until(
                "the bot to have handled all",
                HangLimit.DURATION,
                () -> handled().stream().anyMatch(message -> message.number == said - 1));
        stop(last);
        Map<Integer, String> ids = new HashMap<>();
        int again = 0;
        for (Handled message : handled()) {
            String before = ids.putIfAbsent(message.number, message.id);
            if (before != null) {
                again++;
                assertThat(message.id).isEqualTo(before);
            }
        }
        assertThat(ids.keySet())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, said).boxed().toList());
        assertThat(again).isLessThanOrEqualTo(Settings.botKills());
        System.out.println("BotKillIT: " + said + " messages, " + Settings.botKills() + " kills, " + again
                + " came again with the same id");
    }

    @Test
    void whatIsTooOldIsNotHandled() throws Exception {
        int said = speakWhileKilling(SHORT_AGE);

        stop(last);
        long oldest = handled().stream().mapToLong(Handled::ageMillis).max().orElseThrow();
        long different = handled().stream().mapToInt(Handled::number).distinct().count();
        System.out.println("BotKillIT: of " + said + " messages " + different + " were handled, the oldest after "
                + oldest + " ms, of at most " + SHORT_AGE.toMillis());
        assertThat(oldest).isLessThan(SHORT_AGE.plus(HAND_OVER).toMillis());
        assertThat(different).as("without those said while no bot ran").isLessThan(said);
    }

    /** Publishes messages while bots are killed, until the last bot has handled one; returns how many were published. */
    private int speakWhileKilling(Duration maxAge) throws Exception {
        Path seed = scenario.directory("bot.seed");
        URI url = scenario.aNode().start().awaitReady().http();
        Identity bot = Identity.create(seed);
        try (UnibusClient client = UnibusClient.builder(url)
                .identity(Identity.generate(Randoms.secure(random)))
                .stateless()
                .connect()) {
            BusRoom room = client.createRoom(Optional.empty(), KEPT);
            room.invite(bot.endpoint());
            List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
            AtomicBoolean ended = new AtomicBoolean();
            Thread publisher = new Thread(() -> {
                while (!ended.get()) {
                    receipts.add(room.publish(String.valueOf(receipts.size())));
                    Await.pause(PAUSE);
                }
            });
            String[] command = command(url, seed, room, maxAge);
            Process first = started(command); // its saved place counts from now on
            publisher.start();
            kill(first);
            for (int kills = 1; kills < Settings.botKills(); kills++) {
                kill(started(command));
            }
            int before = handled().size();
            last = started(command);
            Await.until(
                    "the last bot to handle a message",
                    HangLimit.DURATION,
                    () -> handled().size() > before);
            ended.set(true);
            publisher.join();
            for (CompletableFuture<Receipt> receipt : receipts) {
                receipt.get(HangLimit.SECONDS, TimeUnit.SECONDS);
            }
            return receipts.size();
        }
    }

    private String[] command(URI url, Path seed, BusRoom room, Duration maxAge) {
        return new String[] {
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            SavingBot.class.getName(),
            url.toString(),
            seed.toString(),
            room.id().value(),
            output().toString(),
            Long.toString(maxAge.toMillis())
        };
    }

    private static Process started(String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(process.inputReader().readLine()).isEqualTo("ready");
        return process;
    }

    private void kill(Process process) throws InterruptedException {
        Await.pause(Duration.ofMillis(random.nextInt(LONGEST_LIFE_MILLIS)));
        process.destroyForcibly();
        assertThat(process.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    private static void stop(Process bot) throws InterruptedException {
        bot.destroy();
        assertThat(bot.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    private List<Handled> handled() {
        try {
            return Files.readAllLines(output()).stream().map(Handled::parse).toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path output() {
        return scenario.directory("bot.out");
    }
}
