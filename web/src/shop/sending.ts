// Sends the marketplace's files and actions with the page's own key.

import { type Action, Refused, type Trader } from "@outcry/protocol";
import { type FileToLease, storeBundle } from "@outcry/protocol/shop";
import { trader } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { carryOut } from "../orders/sending.ts";
import { refreshAll } from "./refreshing.ts";
import { hasText, t } from "./texts.ts";

/** Upload a bundle, so that an action can name it. */
export function store(content: Blob): Promise<FileToLease> {
  return storeBundle(api, presentTrader().signer, content);
}

/** Have actions executed in one envelope. */
export async function send(actions: readonly Action[]): Promise<void> {
  await carryOut(actions, presentTrader().account).catch(failInOwnWords).finally(refreshAll);
}

/** Rethrow an error. The node's advice names commands, so a refusal gets the page's. */
export function failInOwnWords(error: unknown): never {
  const key = `shop.refusal.${Object(error).code}`;
  if (!(error instanceof Refused && hasText(key))) throw error;
  throw new Refused(error.code, error.message, t(key));
}

export function presentTrader(): Trader {
  const present = trader.peek();
  if (!present) throw new Error(t("orders.notConnected"));
  return present;
}
