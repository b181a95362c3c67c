package io.neurocache.neurod.sim;

/**
 * What clients request.
 *
 * @param number its index among the keys of its kind
 * @param isUpload whether it has no origin and is stored by PUT
 */
record Key(int number, boolean isUpload) {
    static final String HOST = "example.com";

    /** Returns the page at a path. */
    static Key ofPage(String path) {

        return new Key(Integer.parseInt(path.substring(path.lastIndexOf('/') + 1)), false);
    }

    String path() {
        return (isUpload ? "/cache/u" : number % 2 == 0 ? "/a/" : "/b/") + number;
    }

    String url() {
        return "https://" + HOST + path();
    }

    /** Returns the tag that every response of a page has. */
    String tag() {
        return "group" + number % 3;
    }

    @Override
    public String toString() {
        return path();
    }
}
