// `npm run screenshots` writes a picture of every screen to target/screenshots, for visual review.

import { expect, test } from "./support/fixtures.mjs";
import { drawn, openWithJournal } from "./support/page.mjs";
import { SCREENS } from "./support/screens.mjs";

const SIZES = {
    desk: { width: 1440, height: 900 },
    tablet: { width: 1000, height: 800 },
    phone: { width: 390, height: 844 },
};

for (const [size, viewport] of Object.entries(SIZES)) {
    for (const colorScheme of ["light", "dark"]) {
        test.describe(() => {
            test.use({ viewport, colorScheme });

            for (const { name, path, content } of SCREENS) {
                const title = `${name}-${size}-${colorScheme}`;
                test(title, async ({ page }) => {
                    await openWithJournal(page, path);
                    await expect(page.locator(content).first()).toBeAttached();
                    await drawn(page);
                    const fullPage = size === "phone";
                    await page.screenshot({ path: `target/screenshots/${title}.png`, fullPage });
                });
            }
        });
    }
}
