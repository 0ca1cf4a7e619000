package io.unibus.cli.archive;

import io.unibus.client.internal.inspect.StoryFeed;

/** The place to which a feed is copied. */
public interface StorySink extends StoryFeed.Listener {
    /** Makes all that it has got last, up to this cursor. Returns false if nobody reads it any more. */
    boolean flush(String cursor);
}
