package io.neurocache.neurod.sim;

/**
 * What clients request.
 *
 * @param number its index among the keys of its kind
 * @param isUpload whether it has no origin and is stored by PUT
 * @param isAsset whether it is one of the {@link Assets}, whose URLs look like versions of a script
 */
record Key(int number, boolean isUpload, boolean isAsset) {
    static final String HOST = "example.com";
    private static final String ASSET = "app.js?v=";

    Key(int number, boolean isUpload) {
        this(number, isUpload, false);
    }

    /** Returns the page at a path. */
    static Key ofPage(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return new Key(Integer.parseInt(name.replace(ASSET, "")), false, name.startsWith(ASSET));
    }

    String path() {
        return (isUpload ? "/cache/u" : number % 2 == 0 ? "/a/" : "/b/") + (isAsset ? ASSET : "") + number;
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
