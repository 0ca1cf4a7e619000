package io.unibus.gateway.operation;

import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.ClientEvents;
import io.unibus.gateway.session.GatewayLimits;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.session.OpenRequest.Kind;
import io.unibus.gateway.session.Operation;
import io.unibus.gateway.session.Operation.Place;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.Item;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The table of the methods that every transport offers. A session handles those that refer to an open stream. */
public final class Operations {
    private static final int PROTOCOL = 1;

    private static final Map<String, Operation> TABLE = Map.ofEntries(
            plain("hello", Operations::hello),
            plain("rooms.list", RoomOperations::list),
            plain("rooms.create", RoomOperations::create),
            plain("rooms.join", RoomOperations::join),
            plain("rooms.leave", RoomOperations::leave),
            plain("rooms.delete", RoomOperations::delete),
            plain("rooms.rekey", RoomOperations::rekey),
            plain("rooms.upgrade", RoomOperations::upgrade),
            plain("members.list", RoomOperations::members),
            plain("members.invite", RoomOperations::invite),
            plain("members.allow", RoomOperations::allow),
            plain("members.promote", RoomOperations::promote),
            plain("rooms.allow", RoomOperations::allowByDefault),
            plain("members.remove", RoomOperations::remove),
            plain("invitations.list", InvitationOperations::list),
            plain("invitations.accept", InvitationOperations::accept),
            plain("strings.create", InvitationOperations::createString),
            plain("strings.list", InvitationOperations::listStrings),
            plain("strings.revoke", InvitationOperations::revokeString),
            entry("publish", Kind.SHORT, Place.IN_ORDER, MessageOperations::publish),
            entry("subscribe", Kind.STREAM, Place.REGISTRY, MessageOperations::subscribe),
            entry("history", Kind.STREAM, Place.OWN_THREAD, MessageOperations::history),
            entry(
                    "page",
                    Kind.SHORT,
                    Place.OWN_THREAD,
                    (request, params) -> request.succeed(HistoryPager.page(request, params))),
            entry("request", Kind.WAITING, Place.CALLS, CallOperations::request),
            entry("call", Kind.STREAM, Place.CALLS, CallOperations::call),
            entry("serve", Kind.STREAM, Place.REGISTRY, CallOperations::serve),
            plain("present", CallOperations::present),
            entry("presence", Kind.STREAM, Place.WORKER, CallOperations::presence),
            submission("jobs.submit", JobOperations::submit),
            submission("jobs.submit_all", JobOperations::submitAll),
            plain("jobs.get", JobOperations::get),
            plain("jobs.list", JobOperations::list),
            entry("jobs.search", Kind.SHORT, Place.OWN_THREAD, SearchPager::page),
            Map.entry("jobs.wait", new Operation(Kind.WAITING, Place.RESULTS, ResultWait::await, ResultWait::arrive)),
            plain("jobs.content", JobOperations::content),
            plain("jobs.cancel", JobOperations::cancel),
            plain("jobs.retry", JobOperations.change(JobHandle::retry)),
            plain("jobs.forget", JobOperations.change(JobHandle::forget)),
            plain("jobs.run_now", JobOperations.change(JobHandle::runNow)),
            plain("jobs.accept_new_path", JobOperations.change(JobHandle::acceptNewPath)),
            plain("jobs.pause", JobOperations.changeService(JobQueue::pause)),
            plain("jobs.resume", JobOperations.changeService(JobQueue::resume)),
            plain("jobs.stats", JobOperations::stats),
            entry("jobs.metrics", Kind.STREAM, Place.REGISTRY, MetricsStream::serve),
            entry("schedules.set", Kind.SHORT, Place.WORKER, JobOperations::schedule),
            plain("schedules.list", JobOperations::schedules),
            plain("schedules.remove", JobOperations::unschedule),
            entry("work", Kind.STREAM, Place.REGISTRY, WorkOperations::work),
            entry("flush", Kind.SHORT, Place.UNCOUNTED, WorkOperations::flush),
            entry("started", Kind.SHORT, Place.AT_ONCE, WorkOperations::started),
            entry("progress", Kind.SHORT, Place.AT_ONCE, WorkOperations.onJob(WorkOperations::progress)),
            step("steps.find", StepOperations::find),
            step("steps.store", StepOperations::store),
            step("sleep", FlowOperations::sleep),
            step("undos.owe", RunOperations::oweUndo),
            step("undos.settle", RunOperations::settleUndo),
            step("runs.past", RunOperations::past),
            entry("runs.note", Kind.SHORT, Place.UNCOUNTED, RunOperations::note),
            step("runs.read", StepPages::read),
            step("runs.save", RunOperations::save),
            entry("runs.watch", Kind.WAITING, Place.UNCOUNTED, RunOperations::watch),
            step("runs.park", RunOperations::park),
            entry("children.spawn", Kind.WAITING, Place.OWN_THREAD, FlowOperations::spawn),
            entry("children.join", Kind.WAITING, Place.OWN_THREAD, FlowOperations::join),
            entry("signals.wait", Kind.WAITING, Place.OWN_THREAD, FlowOperations::awaitSignal),
            entry("emit", Kind.SHORT, Place.AT_ONCE, WorkOperations.onJob(FlowOperations::emit)),
            plain("jobs.signal", FlowOperations::signal),
            entry("jobs.step", Kind.SHORT, Place.WORKER, StepOperations::show),
            entry("questions.ask", Kind.WAITING, Place.OWN_THREAD, QuestionOperations::ask),
            plain("questions.list", QuestionOperations::list),
            plain("questions.answer", QuestionOperations::answer),
            plain("questions.ask_again", QuestionOperations::askAgain),
            entry("jobs.output", Kind.STREAM, Place.FOLLOWS, FlowOperations::output),
            plain("values.get", ValueOperations::get),
            ordered("values.put", ValueOperations::nameOf, ValueOperations::put),
            ordered("values.delete", ValueOperations::nameOf, ValueOperations::delete),
            plain("values.list", ValueOperations::list),
            entry("values.watch", Kind.STREAM, Place.FOLLOWS, ValueOperations::watch),
            step("turns.begin", ConversationOperations::begin),
            step("turns.note", ConversationOperations::note),
            step("turns.finish", ConversationOperations::finish),
            plain("conversations.list", ConversationOperations::list),
            plain("conversations.turns", ConversationOperations::turns),
            plain("conversations.delete", ConversationOperations::delete),
            entry("reply", Kind.WAITING, Place.OWN_THREAD, WorkOperations::reply),
            entry("files.put", Kind.WAITING, Place.OWN_THREAD, FileOperations::put),
            entry("files.get", Kind.WAITING, Place.OWN_THREAD, FileOperations::get),
            entry("files.read", Kind.STREAM, Place.OWN_THREAD, FileOperations::read),
            plain("files.list", FileOperations::list),
            plain("files.delete", FileOperations::delete),
            entry("events", Kind.STREAM, Place.WORKER, Operations::events));

    private Operations() {}

    private static Map.Entry<String, Operation> plain(String name, BiFunction<OpenRequest, JsonMap, JsonMap> code) {
        return entry(name, Kind.SHORT, Place.WORKER, (request, params) -> request.succeed(code.apply(request, params)));
    }

    private static Map.Entry<String, Operation> ordered(
            String name, Function<JsonMap, Set<?>> keys, BiConsumer<OpenRequest, JsonMap> code) {
        return Map.entry(name, new Operation(Kind.SHORT, Place.WRITER, code, (request, params) -> {}, keys));
    }

    private static Map.Entry<String, Operation> submission(String name, BiConsumer<OpenRequest, JsonMap> code) {
        return Map.entry(
                name, new Operation(Kind.SHORT, Place.WRITER, code, JobOperations::limitTime, JobOperations::groupsOf));
    }

    /** Gives a method a thread of its own, since each handler may wait in it through a whole outage. */
    private static Map.Entry<String, Operation> step(String name, BiConsumer<OpenRequest, JsonMap> code) {
        return entry(name, Kind.WAITING, Place.STEP, code);
    }

    private static Map.Entry<String, Operation> entry(
            String name, Kind kind, Place place, BiConsumer<OpenRequest, JsonMap> code) {
        return Map.entry(name, new Operation(kind, place, code));
    }

    /** Returns the names of the methods, without {@code ack}, {@code cancel}, {@code send} and {@code finish}. */
    public static SortedSet<String> names() {
        return new TreeSet<>(TABLE.keySet());
    }

    /** Returns whether there is such a method, and it is a stream. */
    public static boolean isStream(String name) {
        return TABLE.containsKey(name) && find(name).kind() == Kind.STREAM;
    }

    /** Returns a method, or throws {@code unknown-method}. */
    public static Operation find(String name) {
        Operation operation = TABLE.get(name);
        if (operation == null) {
            throw new GatewayException(
                    "unknown-method", "there is no such method; this gateway has " + String.join(", ", names()));
        }
        return operation;
    }

    static JsonMap hello(OpenRequest request, JsonMap params) {
        return Json.object()
                .with("protocol", PROTOCOL)
                .with("version", request.gateway().version())
                .with("endpoint", request.client().endpoint().nkey())
                .with("queues", true)
                .with("rights", true)
                .with("flows", true)
                .with("conversations", true)
                .with("waits", true)
                .with("ports", true)
                .with("files", true)
                .with("flushes", true)
                .with("reruns", true)
                .with("large_steps", true)
                .with("limits", GatewayLimits.toJson());
    }

    private static void events(OpenRequest request, JsonMap params) {
        request.client(); // waits for the connection
        request.watch(new ClientEvents.Watcher() {
            @Override
            public void event(JsonMap event) {
                request.items().offerOrFail(new Item(event, 0));
            }
        });
        request.items().open();
    }
}
