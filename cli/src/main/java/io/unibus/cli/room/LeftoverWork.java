package io.unibus.cli.room;

import io.unibus.client.BusRoom;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobSchedule;
import io.unibus.protocol.Endpoint;
import java.util.List;
import java.util.function.Consumer;

/** The notices that name the open jobs and the schedules which a removed member leaves in a queue. */
final class LeftoverWork {
    private static final int MAX_NAMED = 10;

    private LeftoverWork() {}

    static void tell(BusRoom queue, Endpoint member, Consumer<String> notices) {
        List<String> jobs = queue.jobs().list().stream()
                .filter(job -> job.submitter().equals(member))
                .filter(job -> job.state() == JobInfo.State.WAITING || job.state() == JobInfo.State.RUNNING)
                .map(JobInfo::id)
                .toList();
        List<String> schedules = queue.jobs().schedules().stream()
                .filter(schedule -> schedule.submitter().equals(member))
                .map(JobSchedule::name)
                .toList();
        if (!jobs.isEmpty()) {
            notices.accept(notice(queue, "open jobs", jobs, "cancel"));
        }
        if (!schedules.isEmpty()) {
            notices.accept(notice(queue, "schedules", schedules, "unschedule"));
        }
    }

    private static String notice(BusRoom queue, String kind, List<String> names, String command) {
        int named = Math.min(names.size(), MAX_NAMED);
        return "these " + kind + " of the removed member stay in " + queue.subject() + ": "
                + String.join(", ", names.subList(0, named))
                + (named < names.size() ? " and " + (names.size() - named) + " more" : "")
                + "; `unibus job " + command + "` ends those that you do not want";
    }
}
