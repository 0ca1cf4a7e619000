package io.unibus.client.internal.run;

import io.unibus.client.call.CallPart;
import io.unibus.client.job.JsonCodec;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The way in which the values of one kind of step are stored. Both methods throw a {@link MalformedException} for what does not fit. */
public interface StepValue<T> {
    /** Stores text as it is, and null as JSON. A line end tells it from the null of other languages, which is the text "null" here. */
    StepValue<String> TEXT = new StepValue<>() {
        @Override
        public CallPart write(@Nullable String text) {
            return text == null
                    ? new CallPart(MessageType.JSON, nothing())
                    : new CallPart(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        @SuppressWarnings("NullAway") // only for a handler whose own work has returned null
        public String read(CallPart stored) {
            boolean isNull = stored.type().equals(MessageType.JSON) && Arrays.equals(stored.bytes(), nothing());
            return isNull ? null : stored.text();
        }

        private byte[] nothing() {
            return "null\n".getBytes(StandardCharsets.UTF_8);
        }
    };

    CallPart write(T value);

    T read(CallPart stored);

    static <T> StepValue<T> of(JsonCodec<T> codec) {
        return new StepValue<>() {
            @Override
            public CallPart write(T value) {
                if (StepFutures.isFuture(value)) {
                    throw new MalformedException("value", "it is a future: wait for it inside the step, as with get()");
                }
                CallPart json = new CallPart(MessageType.JSON, JsonValues.encode(codec, value));
                read(json); // a stored value that does not fit would also fail each retry
                return json;
            }

            @Override
            public T read(CallPart stored) {
                return JsonValues.decode(codec, stored.bytes());
            }
        };
    }
}
