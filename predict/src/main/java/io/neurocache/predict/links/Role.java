package io.neurocache.predict.links;

import io.neurocache.predict.nextkey.ResourceKind;

/** The role of a link, which indicates how soon its target will be requested, if ever. */
public enum Role {
    /** A style sheet, including imported ones. */
    STYLE(ResourceKind.RESOURCE),
    /** A script. */
    SCRIPT(ResourceKind.RESOURCE),
    /** An image that is loaded with the page. */
    IMAGE(ResourceKind.RESOURCE),
    /** An image that is loaded on scrolling, or one of several sizes. */
    LAZY_IMAGE(ResourceKind.RESOURCE),
    /** A resource that the page marks as {@code preload}. */
    PREFETCH(ResourceKind.RESOURCE),
    /** An image or font that a style sheet may use. */
    OF_STYLE(ResourceKind.RESOURCE),
    /** An icon of the site, which browsers cache for a long time. */
    ICON(ResourceKind.RESOURCE),
    /** An embedded page. */
    FRAME(ResourceKind.PAGE),
    /** The next page, according to the author. */
    NEXT(ResourceKind.PAGE),
    /** A link that people may follow. */
    ANCHOR(ResourceKind.PAGE);

    private final ResourceKind resourceKind;

    Role(ResourceKind resourceKind) {
        this.resourceKind = resourceKind;
    }

    /** Returns the most likely kind of the target. */
    public ResourceKind kind() {
        return resourceKind;
    }
}
