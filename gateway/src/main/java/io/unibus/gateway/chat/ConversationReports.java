package io.unibus.gateway.chat;

import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.internal.relay.TurnStore;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.RoomConversations;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.ConversationViews;
import io.unibus.gateway.view.JobViews;
import io.unibus.gateway.view.JsonViews;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives the page the latest conversations of a queue, and the end of one. */
final class ConversationReports {
    private static final int MAX_LISTED = 50;
    private static final int MAX_TURNS = 10_000;
    private static final int SEARCHED_ENDINGS = 1000;
    private static final Set<JobPhase> KEPT =
            Set.of(JobPhase.WAITING, JobPhase.DELAYED, JobPhase.RUNNING, JobPhase.FAILED);
    private static final Set<JobPhase> OPEN = Set.of(JobPhase.WAITING, JobPhase.DELAYED, JobPhase.RUNNING);

    /** The keys that agents.js gives to messages. */
    private static final Predicate<String> IS_KEY_OF_PAGE =
            Pattern.compile("message-[0-9a-f]{12}").asMatchPredicate();

    private ConversationReports() {}

    /** Returns the latest {@code conversations}, and before them those that are {@code unanswered}, since no agent has begun a turn. */
    static JsonMap latest(JobQueue queue) {
        List<JobDetails> open = queue.list(OPEN, Integer.MAX_VALUE); // first, so that a turn that begins is not missed
        List<RoomConversations.ConversationInfo> latest = TurnStore.of(queue).latest(MAX_LISTED + 1);
        List<RoomConversations.ConversationInfo> listed =
                latest.stream().limit(MAX_LISTED).toList();
        return Json.object()
                .with("unanswered", JsonViews.list(unansweredAmong(open, listed), JobViews::job))
                .with("conversations", JsonViews.list(listed, ConversationViews::info))
                .with("more", latest.size() > MAX_LISTED);
    }

    /** Returns the first message of each unlisted conversation. A job is a message if the page has sent it, or its service is an agent. */
    private static List<JobDetails> unansweredAmong(
            List<JobDetails> open, List<RoomConversations.ConversationInfo> listed) {
        Set<String> agents =
                listed.stream().map(RoomConversations.ConversationInfo::service).collect(Collectors.toSet());
        Set<List<String>> seen = new HashSet<>();
        listed.forEach(one -> seen.add(List.of(one.service(), one.group())));
        return open.stream()
                .filter(job -> job.group().isPresent()
                        && (agents.contains(job.info().service())
                                || job.info().key().filter(IS_KEY_OF_PAGE).isPresent()))
                .filter(job ->
                        seen.add(List.of(job.info().service(), job.group().orElseThrow())))
                .limit(MAX_LISTED)
                .toList();
    }

    /** Returns the last {@code turns} and their {@code jobs}. A message that no agent has begun to answer is only a job. */
    static JsonMap end(JobQueue queue, JsonMap params) {
        String group = params.requiredText("group");
        String service = params.requiredText("service");
        int count = (int) Math.max(1, Math.min(MAX_TURNS, params.requiredInteger("count")));
        List<JobDetails> jobs = jobsOf(queue, group, service, count); // first, so that an ended job has its whole turn
        return Json.object()
                .with("jobs", JsonViews.list(jobs, JobViews::job))
                .with(
                        "turns",
                        JsonViews.list(TurnStore.of(queue).lastTurns(group, service, count), ConversationViews::turn));
    }

    /** Returns the last ended jobs and the first open ones. */
    private static List<JobDetails> jobsOf(JobQueue queue, String group, String service, int count) {
        Map<String, JobDetails> jobs = new LinkedHashMap<>();
        Stream.concat(
                        QueueAdmin.of(queue).stories().list(KEPT, Optional.of(service), Integer.MAX_VALUE).stream(),
                        queue.list(JobEndings.FINAL, SEARCHED_ENDINGS).stream())
                .filter(job -> job.group().equals(Optional.of(group))
                        && job.info().service().equals(service))
                .forEach(job -> jobs.put(job.info().id(), job));
        return Stream.concat(
                        jobs.values().stream()
                                .filter(job -> job.ended().isPresent())
                                .sorted(JobEndings.LATEST_FIRST)
                                .limit(count),
                        jobs.values().stream()
                                .filter(job -> job.ended().isEmpty())
                                .limit(count))
                .toList();
    }
}
