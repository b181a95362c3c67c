package io.neurocache.neurod.sim;

/**
 * One version of a page or file of the {@link Application}.
 *
 * @param vary the value of its Vary header, or an empty string for none
 * @param refusal the status for visitors who have no access, where 200 stands for a login form
 * @param isFilm whether it is large enough to be stored in slices
 */
record Page(
        int number,
        int version,
        Form form,
        Caching caching,
        Access access,
        int refusal,
        String vary,
        boolean isFilm) {
    /** What the URL and the content type look like. */
    enum Form {
        HTML("", "text/html"),
        STATIC_FILE(".css", "text/css"),
        HTML_NAMED_LIKE_A_FILE(".css", "text/html"),
        IMAGE_WITHOUT_EXTENSION("", "image/png"),
        DOCUMENT(".pdf", "application/pdf"),
        LINK_WITH_TOKEN("?token=q8ZtK3vXw1LmB7pRs4YdN6hJ", "text/html");

        final String suffix;
        final String type;

        Form(String suffix, String type) {
            this.suffix = suffix;
            this.type = type;
        }
    }

    /** What the response says about caching. */
    enum Caching {
        PUBLIC("public, max-age=1"),
        LONG("max-age=60"),
        BRIEF("max-age=1"),
        REFRESHED("max-age=1, stale-while-revalidate=600"),
        PUBLIC_WITHOUT_LIFETIME("public, max-age=0"),
        DEFAULT_OF_NEXTJS("s-maxage=31536000"),
        VALIDATOR_ONLY(""),
        JUST_MODIFIED(""),
        MODIFIED_EARLIER(""),
        PRIVATE("private, max-age=60"),
        SETS_COOKIE("public, max-age=60");

        final String cacheControl;

        Caching(String cacheControl) {
            this.cacheControl = cacheControl;
        }

        boolean statesLifetime() {
            return this == PUBLIC || this == LONG || this == BRIEF || this == REFRESHED;
        }

        boolean forbidsSharing() {
            return this == PRIVATE || this == SETS_COOKIE;
        }
    }

    /** Who may see the page. */
    enum Access {
        EVERYONE,
        SIGNED_IN,
        OFFICE
    }

    String target() {
        return "/m/" + number + form.suffix;
    }
}
