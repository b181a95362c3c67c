// Steps for the tests that change or purge sites.

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { button } from "./page.mjs";

/** Returns the only folder that the nodes' `--file-dirs` permits. */
export function permitted(cluster) {
    const folder = join(cluster.folder, "permitted");
    mkdirSync(folder, { recursive: true });
    return folder;
}

export async function fillSite(page, { host, origin, preset, https, email, place, port }) {
    const dialog = page.getByRole("dialog");
    if (host) await dialog.getByLabel("Host name").fill(host);
    if (origin) await dialog.getByLabel("Origin server or folder").fill(origin);
    if (preset) await dialog.getByLabel("Preset").selectOption(preset);
    if (https) await dialog.getByLabel("HTTPS").selectOption(https);
    if (email) await dialog.getByLabel("Your email address").fill(email);
    if (place) await dialog.getByLabel("Listen on").selectOption(place);
    if (port) await dialog.getByRole("textbox", { name: "Port", exact: true }).fill(port);
}

export async function submitSite(page, values) {
    await fillSite(page, values);
    await button(page, "Show the change").click();
}

export async function applyAndClose(page) {
    await button(page, "Apply").click();
    await expect(page.getByRole("dialog")).toContainText("Applied. All nodes use version");
    await button(page, "Close").click();
}

export function siteCard(page, site) {
    return page.getByRole("region", { name: site, exact: true });
}
