package io.unibus.mcp;

/** The choice whether a server gets the roots of its clients. A server may take roots as the local folders that it is to serve. */
public enum RootsPolicy {
    WITHHOLD,
    PASS
}
