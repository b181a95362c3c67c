package io.neurocache.predict.warm;

import io.neurocache.base.LruTable;
import java.util.ArrayList;
import java.util.List;

/**
 * The files that browsers requested after a page, and in which share of its recent views. A browser
 * that was on the site recently has most files, so its views are counted separately.
 *
 * <p>One client cannot change much. A file counts once two clients have requested it after the
 * page, it never displaces such a file, and a client's repeated views count as one.
 */
final class PageFiles {
    private static final int MAX_FILES = 64;
    private static final int BYTES = 96;
    private static final int FILE_BYTES = 56;

    /** What is left of the counts after each view. */
    private static final float DECAY = .98f;

    /** Files with a lower share are dropped. */
    private static final float MIN_SHARE = .02f;

    final List<File> all = new ArrayList<>(4);
    private float newViews;
    private float returningViews;
    private long lastClient;
    private int bytes = BYTES;

    /**
     * A client's view of a page.
     *
     * @param isReturning whether the client was on the site recently
     * @param number distinguishes it from other views
     */
    record View(String page, long client, boolean isReturning, double time, long number) {}

    static final class File {
        final String key;
        private final long firstClient;
        private boolean isConfirmed;
        private long lastView = -1;
        private float inNewViews;
        private float inReturningViews;

        private File(String key, long firstClient) {
            this.key = key;
            this.firstClient = firstClient;
        }

        private int bytes() {
            return FILE_BYTES + LruTable.bytesOf(key);
        }
    }

    /** Starts with the first view that a file has followed. */
    PageFiles(View first) {
        count(first);
    }

    /** Returns whether a view counts, and counts it if it does. */
    boolean add(View view) {
        if (view.client == lastClient) {
            return false;
        }
        count(view);
        for (int i = all.size() - 1; i >= 0; i--) {
            File file = all.get(i);
            if (view.isReturning) {
                file.inReturningViews *= DECAY;
            } else {
                file.inNewViews *= DECAY;
            }
            if (file.inNewViews <= MIN_SHARE * newViews
                    && file.inReturningViews <= MIN_SHARE * returningViews) {
                bytes -= all.remove(i).bytes();
            }
        }
        return true;
    }

    private void count(View view) {
        lastClient = view.client;
        if (view.isReturning) {
            returningViews = returningViews * DECAY + 1;
        } else {
            newViews = newViews * DECAY + 1;
        }
    }

    /** Records that a file followed a view that counts. Returns whether that confirmed it. */
    boolean follow(View view, String key) {
        File spare = null;
        for (int i = 0; i < all.size(); i++) {
            File file = all.get(i);
            if (file.key.equals(key)) {
                return follow(view, file);
            }
            if (spare == null && !file.isConfirmed && file.lastView != view.number) {
                spare = file;
            }
        }
        if (all.size() == MAX_FILES && spare != null) {
            all.remove(spare);
            bytes -= spare.bytes();
        }
        if (all.size() == MAX_FILES) {
            return false;
        }
        File added = new File(key, view.client);
        all.add(added);
        bytes += added.bytes();
        return follow(view, added);
    }

    private static boolean follow(View view, File file) {
        if (file.lastView == view.number) {
            return false;
        }
        file.lastView = view.number;
        if (view.isReturning) {
            file.inReturningViews++;
        } else {
            file.inNewViews++;
        }
        boolean wasConfirmed = file.isConfirmed;
        file.isConfirmed |= view.client != file.firstClient;
        return file.isConfirmed && !wasConfirmed;
    }

    /** Returns the probability that a file follows a view, below 1. */
    double chance(File file, View view) {
        return view.isReturning
                ? chance(file, file.inReturningViews, returningViews)
                : chance(file, file.inNewViews, newViews);
    }

    /** Returns the keys of the files that follow some kind of view with at least a probability. */
    List<String> likely(double min) {
        return all.stream().filter(file -> maxChance(file) >= min).map(file -> file.key).toList();
    }

    private double maxChance(File file) {
        return Math.max(
                chance(file, file.inReturningViews, returningViews),
                chance(file, file.inNewViews, newViews));
    }

    private static double chance(File file, float followed, float views) {
        return file.isConfirmed ? Math.min(followed, views) / (views + 1) : 0;
    }

    int bytes() {
        return bytes;
    }
}
