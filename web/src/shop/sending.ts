// Sends the marketplace's files and actions.

import { type Action, Refused, type Trader } from "@outcry/protocol";
import { type FileToLease, storeBundle } from "@outcry/protocol/shop";
import { presentOwner } from "../account/owner.ts";
import { trader } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { carryOut } from "../orders/sending.ts";
import { executeAs, withPayer } from "./payer.ts";
import { refreshAll } from "./refreshing.ts";
import { hasText, t } from "./texts.ts";

/** Upload a bundle, so that an action can name it. */
export function store(content: Blob): Promise<FileToLease> {
  return storeBundle(api, presentTrader().signer, content);
}

/** Have actions executed in one envelope, with the page's own key. */
export async function send(actions: readonly Action[]): Promise<void> {
  await carryOut(actions, presentTrader().account).catch(failInOwnWords).finally(refreshAll);
}

/** As `send`, for actions by which another account can gain: the wallet has to sign for them. */
export async function sendPaying(actions: readonly Action[]): Promise<void> {
  await withPayer(presentOwner(), (payer) => executeAs(payer, actions))
    .catch(failInOwnWords)
    .finally(refreshAll);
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
