package io.unibus.gateway.chat;

import io.unibus.client.UnibusClient;
import io.unibus.client.internal.inspect.QueueAdmin;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.AdminViews;
import io.unibus.gateway.view.JobLookup;
import io.unibus.gateway.view.JsonViews;
import io.unibus.gateway.view.StoryViews;
import java.time.Instant;

/** Tells the page what a job has done, why jobs do not start, and what a queue holds. */
final class QueueReports {
    /** The page fetches the rest of a step's value when a person opens the step. */
    private static final int VALUE_BYTES = 1024;

    private QueueReports() {}

    static JsonMap story(JobQueue queue, String id) {
        JobHandle job = JobLookup.require(queue, id);
        return StoryViews.story(QueueAdmin.of(queue).stories().of(job, VALUE_BYTES));
    }

    /** Returns an object with the field {@code obstacle}, or an empty one. */
    static JsonMap obstacle(JobQueue queue, String id) {
        return QueueAdmin.of(queue)
                .obstacleOf(id)
                .map(obstacle -> Json.object().with("obstacle", AdminViews.obstacle(obstacle)))
                .orElse(Json.object());
    }

    /** Returns the {@code services} whose jobs this member may change, whoever has submitted them, and the {@code bus} that has them. */
    static JsonMap managed(JobQueue queue, UnibusClient client) {
        return Json.object()
                .with("bus", client.controlPlane().preferred().toString())
                .with("services", JsonViews.list(QueueAdmin.of(queue).managedServices(), Json::of));
    }

    static JsonMap health(JobQueue queue) {
        QueueAdmin admin = QueueAdmin.of(queue);
        return Json.object()
                .with("loads", JsonViews.list(admin.loads(), AdminViews::load))
                .with("space", JsonViews.list(admin.spaceUses(), AdminViews::space))
                .withOptional("ended_since", admin.stories().endedSince().map(Instant::toString));
    }
}
