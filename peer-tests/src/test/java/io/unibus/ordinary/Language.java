package io.unibus.ordinary;

/** The languages of the handlers. */
enum Language {
    JAVA,
    PYTHON,
    TYPESCRIPT
}
