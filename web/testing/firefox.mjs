// A trade, private rooms and a notification in Firefox.
//
//   node firefox.mjs PROGRAM PAGE

import { click, visit } from "./visit.mjs";

const [program, url] = process.argv.slice(2);
const viewport = { width: 1440, height: 900 };

await visit({ name: "firefox", program, viewport, url }, async (page) => {
  const see = (selector) => page.waitForSelector(selector, { visible: true });
  await see("td ::-p-text(Filled)");
  await see("canvas");

  await click(page, "[role=tab] ::-p-text(Direct)"); // needs WebAssembly and IndexedDB
  await see("button::-p-text(New group)");

  await page.evaluate(() => {
    const { showNotification } = ServiceWorkerRegistration.prototype;
    ServiceWorkerRegistration.prototype.showNotification = async function (...parts) {
      await showNotification.apply(this, parts);
      document.body.classList.add("has-notified");
    };
  });
  await click(page, "header button[title^=Notifications]");
  await click(page, "button::-p-text(Turn on notifications)");
  await click(page, "button::-p-text(Send a test notification)");
  await see(".has-notified");
});
