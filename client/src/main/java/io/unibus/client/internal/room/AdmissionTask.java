package io.unibus.client.internal.room;

import io.unibus.client.ClientException;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import java.util.function.Consumer;

/** Admits those who have used this identity's invitation strings. A failure never ends the client. Thread-safe. */
final class AdmissionTask {
    private final Runnable admission;
    private final SerialTask task;

    AdmissionTask(Runnable admission, ClientRuntime runtime, Consumer<Throwable> onFatal) {
        this.admission = admission;
        this.task = new SerialTask(runtime, ClientRuntime.Work.REQUESTS, this::attempt, onFatal);
    }

    /** Admits on the caller's thread, so that a short program does so too. */
    void runNow() {
        try {
            attempt();
        } catch (ClientException e) {
            task.request();
        }
    }

    /** Schedules the admissions. Never blocks. */
    void request() {
        task.request();
    }

    private void attempt() {
        try {
            admission.run();
        } catch (ClientException e) {
            if (ClientFailures.isTransient(e)) {
                throw e;
            }
            if (!Thread.currentThread().isInterrupted()) { // as the client ends
                ClientLog.warn("cannot admit those who were invited yet: {0}", e.getMessage());
            }
        }
    }
}
