package shop;

import io.unibus.client.job.JsonCodec;
import tools.jackson.databind.json.JsonMapper;

/** Makes the codecs of the shop's records. */
final class Json {
    private static final JsonMapper MAPPER = JsonMapper.shared();

    private Json() {}

    static <T> JsonCodec<T> of(Class<T> type) {
        return JsonCodec.of(MAPPER::writeValueAsBytes, json -> MAPPER.readValue(json, type));
    }
}
