package io.unibus.gateway.http;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.util.List;
import java.util.Optional;

/**
 * The HTTP form of one operation. The variables of its path, its query and its body together are the operation's params.
 *
 * @param query the names that the query may have
 */
public record Route(String method, String path, String operation, Body body, List<String> query) {
    /** The meanings of a request's body. */
    public enum Body {
        NONE,
        /** An object of further params. */
        FIELDS,
        /** Content, also if it is empty. */
        CONTENT,
        /** Content, unless it is empty and has no type. */
        OPTIONAL_CONTENT
    }

    private static final String ROOM = "/rooms/{room}";
    private static final String START = "from after ago_ms max_age_ms saved";
    private static final String TARGET = "timeout_ms header workers instance idempotent wait";
    private static final String OFFER = "description concurrency allow";
    private static final String JOB = "priority group time_limit_ms backoff_ms inline_limit header";

    /** All routes. */
    public static final List<Route> ALL = List.of(
            get("/hello", "hello", ""),
            get("/events", "events", ""),
            get("/rooms", "rooms.list", ""),
            post("/rooms", "rooms.create", Body.FIELDS, ""),
            delete(ROOM, "rooms.delete"),
            post(ROOM + "/join", "rooms.join", Body.NONE, ""),
            post(ROOM + "/leave", "rooms.leave", Body.NONE, ""),
            post(ROOM + "/rekey", "rooms.rekey", Body.NONE, ""),
            post(ROOM + "/upgrade", "rooms.upgrade", Body.NONE, ""),
            get(ROOM + "/members", "members.list", ""),
            post(ROOM + "/members", "members.invite", Body.FIELDS, ""),
            post(ROOM + "/members/{endpoint}/allow", "members.allow", Body.FIELDS, ""),
            post(ROOM + "/allow", "rooms.allow", Body.FIELDS, ""),
            delete(ROOM + "/members/{endpoint}", "members.remove"),
            get("/invitations", "invitations.list", ""),
            post("/invitations/accept", "invitations.accept", Body.FIELDS, ""),
            get("/strings", "strings.list", ""),
            post("/strings", "strings.create", Body.FIELDS, ""),
            delete("/strings/{id}", "strings.revoke"),
            post(ROOM + "/messages", "publish", Body.CONTENT, ""),
            get(ROOM + "/messages", "subscribe", START),
            get(ROOM + "/history", "history", START + " limit"),
            get(ROOM + "/page", "page", "before limit"),
            post(ROOM + "/calls/{service}", "call", Body.OPTIONAL_CONTENT, TARGET + " two_way half_close"),
            post(ROOM + "/requests/{service}", "request", Body.OPTIONAL_CONTENT, TARGET),
            get(ROOM + "/serve/{service}", "serve", OFFER + " confirms_end"),
            get(ROOM + "/present", "present", ""),
            get(ROOM + "/presence", "presence", ""),
            get(ROOM + "/jobs", "jobs.list", "phases limit"),
            post(
                    ROOM + "/jobs",
                    "jobs.submit",
                    Body.OPTIONAL_CONTENT,
                    "service key lease_ms attempts delay_ms at " + JOB),
            post(ROOM + "/job-batches", "jobs.submit_all", Body.FIELDS, ""),
            get(ROOM + "/jobs/{id}", "jobs.get", ""),
            get(ROOM + "/jobs/{id}/result", "jobs.wait", "timeout_ms takes_files"),
            get(ROOM + "/jobs/{id}/content", "jobs.content", "takes_files"),
            post(ROOM + "/jobs/{id}/cancel", "jobs.cancel", Body.NONE, ""),
            post(ROOM + "/jobs/{id}/retry", "jobs.retry", Body.NONE, ""),
            post(ROOM + "/jobs/{id}/forget", "jobs.forget", Body.NONE, ""),
            post(ROOM + "/jobs/{id}/signals/{name}", "jobs.signal", Body.OPTIONAL_CONTENT, ""),
            get(ROOM + "/jobs/{id}/steps/{name}", "jobs.step", ""),
            get(ROOM + "/questions", "questions.list", "job after"),
            post(ROOM + "/answers", "questions.answer", Body.FIELDS, ""),
            get(ROOM + "/jobs/{id}/output", "jobs.output", ""),
            get(ROOM + "/job-stats", "jobs.stats", ""),
            get(ROOM + "/schedules", "schedules.list", ""),
            post(
                    ROOM + "/schedules/{name}",
                    "schedules.set",
                    Body.OPTIONAL_CONTENT,
                    "cron zone service lease_ms attempts " + JOB),
            delete(ROOM + "/schedules/{name}", "schedules.remove"),
            get(
                    ROOM + "/work/{service}",
                    "work",
                    OFFER
                            + " drop_old_results inline_limit confirms_start rate_starts rate_period_ms confirms_end takes_files"),
            get(ROOM + "/files", "files.list", "all"),
            post(ROOM + "/files/{name}", "files.put", Body.CONTENT, "keep_ms"),
            get(ROOM + "/files/{name}", "files.get", "timeout_ms"),
            delete(ROOM + "/files/{name}", "files.delete"),
            get(ROOM + "/files/{name}/content", "files.read", ""),
            get(ROOM + "/values", "values.list", "prefix after"),
            get(ROOM + "/values/{name}", "values.get", ""),
            post(ROOM + "/values/{name}", "values.put", Body.CONTENT, "if_version"),
            new Route("DELETE", ROOM + "/values/{name}", "values.delete", Body.NONE, words("if_version")),
            get(ROOM + "/value-changes", "values.watch", "prefix"),
            post("/streams/{stream}/reply", "reply", Body.CONTENT, ""),
            post("/streams/{stream}/started", "started", Body.NONE, ""),
            post("/streams/{stream}/progress", "progress", Body.FIELDS, ""),
            get("/streams/{stream}/steps/{name}", "steps.find", ""),
            post("/streams/{stream}/steps/{name}", "steps.store", Body.CONTENT, ""),
            post("/streams/{stream}/sleeps/{name}", "sleep", Body.NONE, "duration_ms"),
            post("/streams/{stream}/children", "children.spawn", Body.FIELDS, ""),
            post("/streams/{stream}/joins/{name}", "children.join", Body.FIELDS, ""),
            post("/streams/{stream}/signal-waits/{name}", "signals.wait", Body.NONE, "signal allow timeout_ms"),
            post("/streams/{stream}/questions/{name}", "questions.ask", Body.FIELDS, ""),
            post("/streams/{stream}/output", "emit", Body.CONTENT, "step step_try"),
            post("/streams/{stream}/ack", "ack", Body.NONE, "seq"),
            post("/streams/{stream}/send", "send", Body.CONTENT, ""),
            post(
                    "/streams/{stream}/finish",
                    "finish",
                    Body.OPTIONAL_CONTENT,
                    "error permanent retry_after_ms half_close"),
            delete("/streams/{stream}", "cancel"));

    private static Route get(String path, String operation, String query) {
        return new Route("GET", path, operation, Body.NONE, words(query));
    }

    private static Route post(String path, String operation, Body body, String query) {
        return new Route("POST", path, operation, body, words(query));
    }

    private static Route delete(String path, String operation) {
        return new Route("DELETE", path, operation, Body.NONE, List.of());
    }

    private static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    }

    /** Returns the variables of the path, if the decoded segments of a request's path fit it. */
    Optional<JsonMap> match(List<String> segments) {
        String[] pattern = path.split("/", -1);
        if (pattern.length != segments.size()) {
            return Optional.empty();
        }
        JsonMap variables = Json.object();
        for (int i = 0; i < pattern.length; i++) {
            if (pattern[i].startsWith("{") && !segments.get(i).isEmpty()) {
                variables = variables.with(pattern[i].substring(1, pattern[i].length() - 1), segments.get(i));
            } else if (!pattern[i].equals(segments.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }
}
