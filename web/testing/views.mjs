// Opens every view: the given addresses, all that their links lead to, each tab, and the dialogs of
// the frame. It prints a line for each fault. tests/page/frame/test_every_view.py has the settings.
//
//   node views.mjs SETTINGS

import { mkdirSync, readFileSync } from "node:fs";
import { click, visit } from "./visit.mjs";

const SECTIONS_MAX = 6;
const ACCOUNT = "header .who";
/** What to click for each. */
const DIALOGS = {
  account: [ACCOUNT],
  deposit: [ACCOUNT, "dialog button::-p-text(Deposit)"],
  withdraw: [ACCOUNT, "dialog button::-p-text(Withdraw)"],
  send: [ACCOUNT, "dialog button::-p-text(Send)"],
  nodes: ["header .liveness"],
  notifications: ["header button[title^=Notifications]"],
};

const settings = JSON.parse(process.argv[2]);

await visit(settings, async (page) => {
  await page.waitForSelector("dialog", { hidden: true });
  await resize(page, settings.viewport);
  await page.evaluate(`${readFileSync(settings.axe, "utf8")};null`);
  if (settings.screenshots) mkdirSync(settings.screenshots, { recursive: true });
  if ((await page.$$(".sections a")).length > SECTIONS_MAX) report("frame", "too many sections");
  if (await page.$(".area-sides")) await checkDialog(page, "order", [".area-sides .buy"]);
  const views = new Map(settings.starts.map((hash) => [viewOf(hash), hash]));
  for (const [view, hash] of views) {
    const openedTabs = new Set();
    await page.evaluate((to) => location.assign(to), hash);
    for (let name = view; name; name = await openNextTab(page, view, openedTabs)) {
      await check(page, name);
      const links = await page.$$eval("a[href^='#/']", (all) => all.map((link) => link.hash));
      for (const link of links) if (!views.has(viewOf(link))) views.set(viewOf(link), link);
    }
  }
  for (const [name, clicks] of Object.entries(DIALOGS)) await checkDialog(page, name, clicks);
});

/** Firefox's first tab ignores the default size. Older releases refuse only the orientation. */
async function resize(page, viewport) {
  await page.setViewport(viewport).catch((error) => {
    if (!error.message.includes("setScreenOrientationOverride")) throw error;
  });
  await page.waitForFunction((width) => innerWidth === width, {}, viewport.width);
  await page.waitForFunction(isLoaded);
}

/** A name that addresses share if they differ only in a number, an id, a token or a query. */
function viewOf(hash) {
  const [path, query] = hash.split("?");
  const words = path
    .replace(/\/account\/.*/, "/account")
    .replace(/outcomes\/\d+/, "outcome")
    .match(/\b([a-z]+|PERP)\b/g);
  return [...words, ...(query ? ["query"] : [])].join("-").toLowerCase();
}

/** Choose a tab that was not `opened` yet, the innermost first; its name, or null. */
async function openNextTab(page, view, opened) {
  const name = await page.$$eval(
    "main [role=tab]",
    (tabs, known) => {
      const nameOf = (tab) => `${tab.parentElement.ariaLabel}: ${tab.id.split("-").at(-1)}`;
      const tab = tabs.findLast(
        (one) => one.ariaSelected !== "true" && !known.includes(nameOf(one)),
      );
      tab?.click();
      tab?.scrollIntoView();
      return tab && nameOf(tab);
    },
    [...opened],
  );
  if (!name) return null;
  opened.add(name);
  return `${view}-tab-${name.split(": ").at(-1)}`;
}

async function checkDialog(page, name, clicks) {
  for (const selector of clicks) await click(page, selector);
  await page.waitForSelector("dialog");
  await check(page, `dialog-${name}`);
  await click(page, ".dialog-head button");
  await page.waitForSelector("dialog", { hidden: true });
}

async function check(page, name) {
  await page.waitForFunction(isLoaded).catch(() => report(name, "it does not load"));
  for (const fault of await page.evaluate(findFaults)) report(name, fault);
  if (!settings.screenshots) return;
  await page.$$eval(".notice button", (all) => all.map((button) => button.click()));
  await page.screenshot({ path: `${settings.screenshots}/${name}.png` });
}

function report(name, fault) {
  process.stdout.write(`${name}: ${fault}\n`);
  process.exitCode = 1;
}

/** Runs in the page. The frames give it time to draw a new view. */
async function isLoaded() {
  await new Promise(requestAnimationFrame);
  await new Promise(requestAnimationFrame);
  return !/Loading…|could not be shown/.test(document.body.textContent);
}

/** Runs in the page. */
async function findFaults() {
  const { violations } = await window.axe.run({ resultTypes: ["violations"] });
  const serious = violations
    .filter(({ impact }) => ["serious", "critical"].includes(impact))
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 200)}`));
  const overflowing = [...document.querySelectorAll("html, main, dialog, .top-bar, .sections")]
    .filter((part) => part.scrollWidth > part.clientWidth)
    .map((part) => `${part.localName} is ${part.scrollWidth - part.clientWidth} px too wide`);
  return [...serious, ...overflowing];
}
