// The parts of the page that are loaded on demand come from the node that has served it, and that
// node may be gone by then. So they are put into the browser's cache once the first view stands:
// those of a large area (`LARGE_AREAS` in splitting.ts) only if this browser has used it.

import { remembered } from "./remembered.ts";

const DELAY_MS = 3_000;

const usedAreas = remembered<string[]>("areas", [], Array.isArray);

async function fetchAll(): Promise<void> {
  for (const list of document.querySelectorAll<HTMLMetaElement>("meta[name=later]")) {
    const { area } = list.dataset;
    if (area && !usedAreas.peek().includes(area)) continue;
    for (const name of list.content.split(" "))
      await (await fetch(name, { priority: "low" })).blob();
  }
  document.documentElement.dataset.isWhole = usedAreas.peek().join(" ");
}

export function fetchTheRestLater(): void {
  setTimeout(() => fetchAll().catch(fetchTheRestLater), DELAY_MS);
}

/** Have all parts of a large area fetched, now and at later visits. */
export function noteUseOf(area: string): void {
  if (usedAreas.peek().includes(area)) return;
  usedAreas.value = [...usedAreas.peek(), area];
  fetchTheRestLater();
}
