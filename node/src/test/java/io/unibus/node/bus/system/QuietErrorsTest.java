package io.unibus.node.bus.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class QuietErrorsTest {
    private static final Connection UNUSED = (Connection) Proxy.newProxyInstance(
            Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> null);

    @Test
    void errorInAHandlerOfMessagesReachesTheHandlerOfUncaughtOnes() throws InterruptedException {
        Error error = new StackOverflowError();
        List<Throwable> uncaught = new CopyOnWriteArrayList<>();
        Thread thread = new Thread(() -> {
            QuietErrors errors = new QuietErrors();
            errors.exceptionOccurred(UNUSED, new IOException("the connection is closed"));
            errors.exceptionOccurred(UNUSED, new Exception(error)); // as jnats does
        });
        thread.setUncaughtExceptionHandler((failed, failure) -> uncaught.add(failure));
        thread.start();
        thread.join();
        assertThat(uncaught).containsExactly(error);
    }
}
