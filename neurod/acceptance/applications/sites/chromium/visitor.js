// Lets another program use a site in Chromium. Each line of input is a JSON array with the name of one of Playwright's
// page methods and its arguments. Each line of output has the result or the error. The command line has the site's URL,
// and a JSON object that may contain Chromium's path, arguments and cookies. The method "startOver" is not Playwright's.
// It continues as a new visitor, who has none of the previous one's cookies, cached files or connections.
import { createInterface } from "node:readline";
import { chromium } from "playwright-core";

const { executablePath = "/usr/bin/chromium", args, cookies = [] } = JSON.parse(process.argv[3]);
const browser = await chromium.launch({ executablePath, args });
let page = await newVisitor();

async function newVisitor() {
  const tab = await browser.newPage({ baseURL: process.argv[2] });
  await tab.context().addCookies(cookies);
  tab.setDefaultTimeout(60_000);
  return tab;
}

async function startOver() {
  await page.close();
  page = await newVisitor();
}

for await (const line of createInterface({ input: process.stdin })) {
  const [method, ...parameters] = JSON.parse(line);
  try {
    await page.waitForLoadState();
    // Nuxt's buttons do nothing until the page has been hydrated.
    await page.waitForFunction(() => !document.querySelector("#__nuxt") || window.useNuxtApp?.().isHydrating === false);
    const result = await (method === "startOver" ? startOver() : page[method](...parameters));
    console.log(JSON.stringify({ result: method === "goto" ? result.headers() : String(result) }));
  } catch (error) {
    console.log(JSON.stringify({ error: `${page.url()}: ${error.message}` }));
  }
}
await browser.close();
