// All withdrawals of an account, page by page.

import type { Api } from "./api.ts";
import { misbehaved } from "./refused.ts";
import type { Claims, ClaimView } from "./views.ts";

const PAGES_MAX = 5_000; // more: E443

/** Newest first. Without `dust`, no page of dust is read. */
export async function allClaims(
  api: Pick<Api, "get" | "node">,
  account: string,
  dust = false,
): Promise<Pick<Claims, "withdrawals" | "given">> {
  const path = `/v1/accounts/${account}/withdrawals`;
  const pages = [await api.get<Claims>(path)]; // the overview
  for (let before = pages[0]?.next ?? null; before !== null; ) {
    const page: Claims = await api.get<Claims>(path, { before, dust: `${dust}` });
    if (pages.push(page) > PAGES_MAX || (page.next !== null && !(page.next < before))) {
      throw misbehaved(api.node, "a list that does not end");
    }
    before = page.next;
  }
  const received = pages.flatMap(({ withdrawals }) => withdrawals);
  return {
    withdrawals: newestFirst(received.filter(({ is_dust }) => dust || !is_dust)),
    given: newestFirst(pages.flatMap(({ given = [] }) => given)),
  };
}

/** Each once: pages repeat what the overview before them had. */
function newestFirst(claims: ClaimView[]): ClaimView[] {
  const byPlace = new Map(claims.map((claim) => [`${claim.rollup} ${claim.index}`, claim]));
  return [...byPlace.values()].sort((a, b) => b.rollup - a.rollup || b.index - a.index);
}
