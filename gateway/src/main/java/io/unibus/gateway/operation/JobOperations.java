package io.unibus.gateway.operation;

import io.unibus.client.CallException;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobQueue;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.OpenRequest;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import io.unibus.gateway.view.JsonViews;
import io.unibus.protocol.chain.MemberName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The methods for jobs. */
final class JobOperations {
    private JobOperations() {}

    static JsonMap submit(OpenRequest request, JsonMap params) {
        JobRequest job = JobRequest.to(params.requiredText("service"));
        Optional<Content> body = Content.read(params);
        job = body.isPresent() ? job.bytes(body.get().type(), body.get().bytes()) : job;
        job = params.text("key").map(job::key).orElse(job);
        job = Params.duration(params, "lease_ms").map(job::lease).orElse(job);
        job = Params.count(params, "attempts", Integer.MAX_VALUE)
                .map(job::attempts)
                .orElse(job);
        return JsonViews.job(request.room(params).jobs().submit(job).info());
    }

    static JsonMap get(OpenRequest request, JsonMap params) {
        return JsonViews.job(find(request, params).info());
    }

    private static JobHandle find(OpenRequest request, JsonMap params) {
        return request.room(params)
                .jobs()
                .find(params.requiredText("id"))
                .orElseThrow(() -> new GatewayException("job-not-found", "the room's history has no job with this id"));
    }

    static JsonMap list(OpenRequest request, JsonMap params) {
        return Json.object()
                .with("jobs", JsonViews.list(request.room(params).jobs().list(), JsonViews::job));
    }

    static void await(OpenRequest request, JsonMap params) {
        Optional<Duration> timeout = Params.duration(params, "timeout_ms").filter(limit -> !limit.isZero());
        CompletableFuture<JobResult> result = find(request, params).result().copy();
        request.onCutShort(
                () -> result.completeExceptionally(new GatewayException("cancelled", "the request has ended")));
        timeout.ifPresent(limit -> {
            var unused = result.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
        });
        request.answerWith(
                result.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new CallException(
                                        CallException.DEADLINE, "the job has no result yet, and goes on: wait again")
                                : failure)),
                done -> new Content(done.type(), done.bytes())
                        .toJson()
                        .with("worker", done.worker().nkey())
                        .with("attempt", done.attempt()));
    }

    static void work(OpenRequest request, JsonMap params) {
        ServiceOffer offer = Params.offer(params);
        JobQueue jobs = request.roomUntilItEnds(params).jobs();
        IncomingStream.offer(request, () -> jobs.work(offer, job -> handle(request, job)));
    }

    private static void handle(OpenRequest service, IncomingJob job) {
        IncomingStream incoming = new IncomingStream(service, part -> {
            throw GatewayException.invalidParams("a job has one result: give it to finish");
        });
        Content content = new Content(job.type(), job.bytes());
        JsonMap fields = Json.object()
                .with("id", job.id())
                .with("service", job.service())
                .with("attempt", job.attempt())
                .with("submitter", job.submitter().nkey())
                .withOptional("submitter_name", job.submitterName().map(MemberName::value))
                .withAll(content.toJson());
        try {
            if (!incoming.announce(fields, content.bytes().length)
                    || !incoming.awaitAnswer(result -> job.reply(result.type(), result.bytes()))) {
                job.giveUp();
            }
        } catch (InterruptedException e) {
            job.giveUp();
            incoming.lost(new CallException(CallException.CANCELLED, "this worker has lost the job"));
            Thread.currentThread().interrupt();
        }
    }
}
