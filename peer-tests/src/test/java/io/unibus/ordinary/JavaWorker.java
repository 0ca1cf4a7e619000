package io.unibus.ordinary;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.client.UnibusClient;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobQueue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The program that runs the handlers of the class that its argument names, also with the jar of a release. {@link WorkerProcess} describes its lines. */
final class JavaWorker {
    private JavaWorker() {}

    public static void main(String[] arguments) {
        try {
            obey(handlersOf(Class.forName(arguments[0])));
        } catch (IOException | ClassNotFoundException | RuntimeException | LinkageError e) {
            System.getLogger("worker").log(System.Logger.Level.ERROR, "the worker has failed", e);
        }
        System.exit(0); // the pools of the handlers would keep the process alive
    }

    private static Map<String, Method> handlersOf(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> !Modifier.isPrivate(method.getModifiers()) && !method.isSynthetic())
                .collect(Collectors.toMap(method -> method.getName().toLowerCase(Locale.ROOT), method -> method));
    }

    private static void obey(Map<String, Method> handlers) throws IOException {
        Map<String, ServiceHandle> services = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (UnibusClient client = UnibusClient.builder().stateless().connect()) {
            System.out.println("ready " + String.join(" ", handlers.keySet()));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", -1);
                if (words[0].equals("work")) {
                    ServiceOffer offer = ServiceOffer.named(words[1])
                            .concurrency(Integer.parseInt(words[4]))
                            .parkAtOnce(Boolean.parseBoolean(words[5]));
                    services.put(words[1], work(client.room(words[2]).jobs(), offer, handlers.get(words[3])));
                } else {
                    services.remove(words[1]).close();
                }
                System.out.println("did " + words[0] + " " + words[1]);
            }
        }
    }

    private static ServiceHandle work(JobQueue queue, ServiceOffer offer, Method handler) {
        World world = new World(queue, Path.of(offer.name()));
        return queue.work(offer, job -> {
            String result = call(handler, job, world);
            for (int stop = 1; stop <= Integer.parseInt(job.headers().getOrDefault("stops", "0")); stop++) {
                job.waitForSignal("go " + stop);
                job.voidStep("stop " + stop, () -> {});
            }
            job.reply(result);
        });
    }

    private static String call(Method handler, IncomingJob job, World world) throws Exception {
        try {
            return handler.invoke(null, job, world) instanceof String result ? result : "ok";
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (Exception) e.getCause();
        }
    }
}
