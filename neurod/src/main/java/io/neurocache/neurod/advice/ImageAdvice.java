package io.neurocache.neurod.advice;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Fix;
import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.traffic.SampledRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Offers the {@code images} setting to a site that sends many of its bytes as JPEG and PNG files.
 * An operator who has set it either way has made the decision, and gets no advice.
 */
public final class ImageAdvice {
    private static final List<String> SETTINGS = List.of("images=on");
    private static final int MIN_PERCENT = 25;

    /** A site that has sent less, such as a logo and an icon, has too little to gain. */
    private static final int MIN_BYTES = 256 << 10;

    private ImageAdvice() {}

    /** Returns the advice for one site's sampled requests, or null if there is none. */
    public static @Nullable Finding of(
            @Nullable Site configured,
            boolean isOnlySite,
            List<SampledRequest> sample,
            Causes causes) {
        var images = sample.stream().filter(SampledRequest::isUnconvertedImage).toList();
        double bytes = bytes(images);
        if (configured == null || bytes < MIN_BYTES) {
            return null;
        }
        int percent = (int) (100 * bytes / bytes(sample));
        String url = SampledRequest.topPaths(images, TopEntry::bytes, 1).getFirst().example();
        if (percent < MIN_PERCENT || !isUndecided(url, causes)) {
            return null;
        }
        String site = images.getFirst().site();
        return new Finding(
                site + " images",
                site,
                "",
                false,
                "JPEG and PNG images make up " + percent + " % of the bytes sent",
                "The most bytes went to " + Findings.path(url) + ".",
                url,
                Findings.count(images),
                List.of(
                        new Fix(
                                "Convert images",
                                "Browsers can get them as AVIF, which is usually much smaller.",
                                "The conversion is lossy, and needs libvips on each node. To keep"
                                        + " the originals and end this advice, set images=off.",
                                List.of(),
                                SETTINGS,
                                Advice.command(isOnlySite ? "" : site, SETTINGS, List.of()))));
    }

    /** The sample may be older than the setting, so the current route decides. */
    private static boolean isUndecided(String url, Causes causes) {
        return causes.report(url)
                .map(UrlReport::route)
                .filter(route -> route.find(RouteKey.IMAGES) == null)
                .isPresent();
    }

    private static double bytes(List<SampledRequest> some) {
        return some.stream().mapToDouble(each -> each.weight() * each.bytes()).sum();
    }
}
