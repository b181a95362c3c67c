// Opens a page in Chromium and prints its text. Arguments: CHROMIUM PROFILE URL
import { chromium } from "playwright-core";

const [executablePath, profile, url] = process.argv.slice(2);
const browser = await chromium.launchPersistentContext(profile, { executablePath });
const page = await browser.newPage();
await page.goto(url);
console.log(await page.innerText("body"));
await browser.close();
