package io.unibus.ordinary;

/** The languages of the handlers, each with the words by which its library warns that a hold has run out of patience. */
enum Language {
    JAVA("as its earlier run did, so a race may get another winner"),
    PYTHON("has waited in vain for"),
    TYPESCRIPT("as in an earlier run, so a race may get another winner");

    final String lostPatience;

    Language(String lostPatience) {
        this.lostPatience = lostPatience;
    }
}
