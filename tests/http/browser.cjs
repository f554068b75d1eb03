// Drives headless Chromium for browser.py. Each line of input is a JSON command, and gets one line of JSON back.
// Usage: node browser.cjs PATH_OF_CHROMIUM
const readline = require("node:readline");
const { chromium } = require("playwright-core");

let browser, page;
let events = {};
let canned = {};

const commands = {
  // Replaces the page with an empty one. Routes under /v1/ are answered from `documents` if that is given.
  async reset(options, documents, timeoutMs) {
    await page?.context().close();
    page = await (await browser.newContext(options)).newPage();
    page.setDefaultTimeout(timeoutMs);
    const { errors, requests } = (events = { errors: [], requests: [] });
    page.on("console", (message) => ["error", "warning"].includes(message.type()) && errors.push(message.text()));
    page.on("pageerror", (error) => errors.push(error.stack));
    page.on("dialog", (dialog) => errors.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
    page.on("request", (request) => requests.push([request.method(), request.url()]));
    if (documents === null) return;
    canned = documents;
    await page.route("**/v1/**", (route) => {
      const json = canned[new URL(route.request().url()).pathname.slice("/v1/".length)];
      return route.fulfill(json ? { json } : { status: 503, json: { error: { message: "not canned" } } });
    });
  },
  replaceDocuments(documents) {
    canned = documents;
  },
  events: () => events,
  press: (key) => page.keyboard.press(key),
  type: (text) => page.keyboard.type(text),
  evaluate: (expression) => page.evaluate(expression),
  // Any other method of Playwright's Page. Its result is dropped.
  async page(method, ...parameters) {
    await page[method](...parameters);
  },
};

async function main() {
  browser = await chromium.launch({ executablePath: process.argv[2], args: ["--disable-gpu", "--disable-quic"] });
  try {
    for await (const line of readline.createInterface({ input: process.stdin })) {
      const [name, ...parameters] = JSON.parse(line);
      try {
        console.log(JSON.stringify({ result: (await commands[name](...parameters)) ?? null }));
      } catch (error) {
        console.log(JSON.stringify({ error: error.message }));
      }
    }
  } finally {
    await browser.close();
  }
}

main();
