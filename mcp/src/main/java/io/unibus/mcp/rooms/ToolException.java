package io.unibus.mcp.rooms;

/** A failure of a tool, with a stable code and a message that tells a model what to do next. */
final class ToolException extends RuntimeException {
    static final String INVALID_ARGUMENT = "invalid-argument";

    private static final long serialVersionUID = 1L;

    private final String code;

    ToolException(String code, String message) {
        super(message);
        this.code = code;
    }

    String code() {
        return code;
    }
}
