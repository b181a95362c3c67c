// Opens pages in Chromium, each with an empty cache, and saves what they request. Arguments: CHROMIUM INPUT OUTPUT
// The input is a list of URLs with cookies. recording.py describes the output.
import { readFileSync, writeFileSync } from "node:fs";
import { chromium } from "playwright-core";

const [executablePath, input, output] = process.argv.slice(2);
const browser = await chromium.launch({ executablePath });
// Caches and applications may treat a browser that calls itself headless as a robot.
const userAgent = (await (await browser.newPage()).evaluate("navigator.userAgent")).replace("Headless", "");

async function describe(response) {
  const request = response.request();
  return {
    method: request.method(), url: request.url(), body: request.postData(), type: request.resourceType(),
    headers: Object.fromEntries((await request.headersArray()).map(({ name, value }) => [name, value])),
    status: response.status(), response_headers: await response.allHeaders(),
  };
}

async function record({ url, cookies }) {
  const site = new URL("/", url).href;
  const context = await browser.newContext({ userAgent });
  await context.addCookies(Object.entries(cookies).map(([name, value]) => ({ name, value, url: site })));
  const page = await context.newPage();
  const requests = [];
  page.on("response", (response) => response.url().startsWith(site) && requests.push(describe(response)));
  await page.goto(url, { waitUntil: "networkidle", timeout: 120_000 });
  page.removeAllListeners("response");
  const view = { requests: await Promise.all(requests), cookies: await context.cookies() };
  await context.close();
  return view;
}

const views = [];
const queue = JSON.parse(readFileSync(input)).entries();
async function work() {
  for (const [index, page] of queue) views[index] = await record(page);
}
await Promise.all([work(), work()]);
writeFileSync(output, JSON.stringify(views));
await browser.close();
