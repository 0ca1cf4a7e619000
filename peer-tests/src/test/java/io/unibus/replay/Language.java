package io.unibus.replay;

/** The languages in which generated handlers run. */
enum Language {
    JAVA,
    PYTHON,
    TYPESCRIPT
}
