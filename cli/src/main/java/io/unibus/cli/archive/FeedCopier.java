package io.unibus.cli.archive;

import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import java.net.HttpURLConnection;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Copies a feed to a sink, and tells the user of gaps and outages. Used once. */
public final class FeedCopier implements StoryFeed.Listener {
    private static final long PAUSE_MILLIS = 500;

    /** The pauses in a row after which a node counts as unreachable. */
    private static final int MAX_STALLS = 60;

    private static final int TOO_MANY_REQUESTS = 429;

    private final StoryFeed feed;
    private final StorySink sink;
    private final Consumer<String> notices;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private boolean hasGap;
    private boolean isFailing;

    public FeedCopier(StoryFeed feed, StorySink sink, Consumer<String> notices) {
        this.feed = feed;
        this.sink = sink;
        this.notices = notices;
    }

    /** Copies up to the present end of the log. Returns false if there was a gap. */
    public boolean catchUp() {
        for (int stalls = 0; stopped.getCount() > 0; ) {
            StoryFeed.Progress progress = feed.read(this);
            if (!sink.flush(feed.cursor())) {
                stop();
            } else if (progress == StoryFeed.Progress.AT_END) {
                break;
            } else if (progress == StoryFeed.Progress.MORE) {
                stalls = 0;
            } else if (++stalls < MAX_STALLS) {
                pause();
            } else {
                throw new UnreachableException("the node does not show the next part of the queue: see `unibus check`");
            }
        }
        return !hasGap;
    }

    /** Copies until it is stopped, through outages of any length. */
    public void follow() {
        while (stopped.getCount() > 0) {
            try {
                catchUp();
                isFailing = false;
            } catch (UnreachableException | ProblemException e) {
                if (e instanceof ProblemException problem && !isTransient(problem)) {
                    throw e;
                }
                if (!isFailing) {
                    notices.accept("cannot read the queue, and will keep trying: " + e.getMessage());
                }
                isFailing = true;
            }
            pause();
        }
    }

    private static boolean isTransient(ProblemException problem) {
        return problem.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR
                || problem.status() == TOO_MANY_REQUESTS
                || problem.code().startsWith("signature-"); // as after a step of the clock
    }

    /** Ends the copy after the present page. Any thread may call it. */
    public void stop() {
        stopped.countDown();
    }

    private void pause() {
        try {
            stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            stop();
        }
    }

    @Override
    public void ended(JobStory story, String cursor) {
        sink.ended(story, cursor);
    }

    @Override
    public void skipped(StoryFeed.Gap gap, String cursor) {
        hasGap = true;
        sink.skipped(gap, cursor);
        String cause = switch (gap.reason()) {
            case TRIMMED ->
                "the queue dropped them before they were read. Run this command more often or with --follow, and see what `unibus job stats` advises";
            case DAMAGED -> "a part of the log or the archive is damaged or was deleted. See `unibus check`";
            case DISPUTED ->
                "a member contradicts the queue's checkpoint, which may hide later jobs too. Look for a false checkpoint in the logs of the workers";
            case RESTORED -> "the queue was restored from a backup. Its log is read anew, so jobs may be repeated";
        };
        notices.accept("gap: jobs that ended between " + gap.since() + " and " + gap.until() + " may be missing, since "
                + cause);
    }
}
