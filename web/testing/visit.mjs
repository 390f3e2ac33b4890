// A newcomer's visit with the built-in wallet. It fails if the page throws, or breaks its policy.

import assert from "node:assert/strict";
import puppeteer from "puppeteer-core";

const WAIT_MS = 60_000;
const BROWSERS = {
  chromium: { browser: "chrome", headless: "shell", args: ["--disable-gpu", "--no-sandbox"] },
  firefox: {
    browser: "firefox",
    extraPrefsFirefox: {
      "network.dns.disabled": true, // so it reaches none of its own services
      "permissions.default.desktop-notification": 1,
      "alerts.useSystemBackend": false,
    },
  },
};

/** The mouse comes from afar, or the page could take this for the second half of a double click. */
export async function click(page, selector) {
  await page.mouse.move(0, 0);
  await page.locator(selector).click();
}

/** Open the page, get play money, buy with it, and then call `work` with the page. */
export async function visit({ name, program, viewport, url }, work) {
  const options = { executablePath: program, defaultViewport: viewport, timeout: WAIT_MS };
  const browser = await puppeteer.launch({ ...BROWSERS[name], ...options });
  try {
    const [page] = await browser.pages();
    const mistakes = [];
    page.setDefaultTimeout(WAIT_MS);
    page.on("pageerror", (error) => mistakes.push(error.message));
    await page.evaluateOnNewDocument(() => {
      addEventListener("securitypolicyviolation", ({ violatedDirective }) => {
        throw new Error(`the page breaks ${violatedDirective}`);
      });
    });
    await page.goto(url);
    await click(page, "header button::-p-text(Connect)");
    await click(page, "dialog button::-p-text(Built-in wallet)");
    await page.waitForSelector("header dialog", { hidden: true });
    await click(page, "button::-p-text(Buy XOM)");
    await work(page);
    assert.deepEqual(mistakes, []);
  } finally {
    await browser.close();
  }
}
