// Drives a headless browser for browser.py. Each line of input is a JSON command, and gets one line of JSON back.
// Usage: node browser.cjs (chromium | firefox) PATH_OF_THE_BROWSER
const readline = require("node:readline");
const { chromium, firefox } = require("playwright-core");

let page;
let events = { errors: [], requests: [] };

function answerFrom(documents) {
  return page.route("**/v1/**", (route) => {
    const name = new URL(route.request().url()).pathname.slice("/v1/".length);
    const json = documents[name];
    if (!json && name === "whoami") return route.fallback();
    return route.fulfill(json ? { json } : { status: 503, json: { error: { message: "no such document" } } });
  });
}

function recordEvents() {
  // A new document starts a new record, but a move between the console's pages does not.
  let isLoading = false;
  page.on("request", (request) => (isLoading ||= request.isNavigationRequest()));
  page.on("framenavigated", () => {
    if (isLoading) events = { errors: [], requests: [] };
    isLoading = false;
  });
  page.on("console", (message) => ["error", "warning"].includes(message.type()) && events.errors.push(message.text()));
  page.on("pageerror", (error) => events.errors.push(error.stack));
  page.on("request", (request) => events.requests.push([request.method(), request.url()]));
  page.on("dialog", (dialog) => {
    if (dialog.type() === "beforeunload") return dialog.accept(); // A test may leave unsaved text behind.
    events.errors.push(`dialog: ${dialog.message()}`);
    return dialog.dismiss();
  });
}

const commands = {
  // Routes under /v1/ are answered from `documents` if that is given. The node still says who the caller is.
  async open(url, documents, timeoutMs) {
    page.setDefaultTimeout(timeoutMs);
    await page.unrouteAll({ behavior: "ignoreErrors" });
    if (documents !== null) await answerFrom(documents);
    if (url.includes("#")) await page.goto("about:blank"); // The browser might otherwise keep the present document.
    await page.goto(url);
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
  const [kind, executablePath] = process.argv.slice(2);
  // This channel drives an ordinary Firefox by WebDriver BiDi. The default needs a build that Playwright has patched.
  await using browser = await (kind === "firefox"
    ? firefox.launch({ executablePath, channel: "moz-firefox" })
    : chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] }));
  // The test clusters make their own CAs, which the browser does not know.
  page = await browser.newPage({ ignoreHTTPSErrors: true });
  recordEvents();
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [name, ...parameters] = JSON.parse(line);
    try {
      console.log(JSON.stringify({ result: (await commands[name](...parameters)) ?? null }));
    } catch (error) {
      console.log(JSON.stringify({ error: error.message }));
    }
  }
}

main();
