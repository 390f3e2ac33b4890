// Sends actions in outcome markets, and announces what becomes of the account's orders.

import { type Action, eventsOf, Refused, type Token } from "@outcry/protocol";
import { type AccountNews, address } from "../account/session.ts";
import { notify } from "../app/notices.ts";
import { drawing } from "../orders/margin/backing.ts";
import { carryOutAll, inTurn } from "../orders/sending.ts";
import { failureText } from "../orders/wording.ts";
import { hasText, t } from "./texts.ts";
import { countText } from "./wording.ts";

/** For `useLoaded`: read anew after each action, and now and then. */
export const REFRESH = { everyMs: 3_000, refreshers: new Set<() => Promise<void>>() };

/** Have an action executed, with the `units` that it spends drawn from the cross margin if needed. */
export async function send(action: Action, token: Token, units = 0n): Promise<void> {
  const account = address.peek() ?? "";
  try {
    await inTurn(() => carryOutAll([...drawing(token, units), { account, action }]));
  } catch (error) {
    const code = error instanceof Refused ? error.code : "";
    const key = `outcomes.refusal.${code}`;
    throw new Error(hasText(key) ? t(key, { code }) : failureText(error));
  } finally {
    for (const refresh of REFRESH.refreshers) void refresh();
  }
}

export function announce(news: AccountNews): void {
  if (!("events" in news)) return;
  const fills = eventsOf(news.events, "outcome_filled");
  const size = fills.reduce((sum, fill) => sum + Number(fill.size), 0);
  if (size) notify(t("outcomes.filled", { size: countText(size) }));
  for (const { reason, remaining } of eventsOf(news.events, "outcome_order_closed")) {
    const key = `outcomes.ended.${reason}`;
    if (hasText(key)) notify(t(key, { size: countText(remaining) }), "error");
  }
}
