package io.unibus.gateway.session;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.GatewayException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Notes what a session says. For one thread. */
final class RecordingOutlet implements Outlet {
    final List<String> said = new ArrayList<>();
    boolean isCongested;

    @Override
    public void open(Json stream) {
        said.add("open");
    }

    @Override
    public void item(Json stream, long seq, JsonMap value) {
        said.add("item " + seq);
    }

    @Override
    public void result(Json id, JsonMap result) {
        said.add(id + " result");
    }

    @Override
    public void error(Json id, GatewayException error) {
        said.add(id + " " + error.code());
    }

    @Override
    public CompletableFuture<Boolean> written() {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public boolean isCongested() {
        return isCongested;
    }
}
