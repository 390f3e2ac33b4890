// Sends swaps and changes of liquidity, with the dollars that they need out of the cross margin.

import { type Action, Refused, type Token } from "@outcry/protocol";
import { address } from "../account/session.ts";
import { drawing } from "../orders/margin/backing.ts";
import { carryOutAll, inTurn } from "../orders/sending.ts";
import { failureText } from "../orders/wording.ts";
import { refreshAll } from "./pools.ts";
import { hasText, t } from "./texts.ts";

export type Spending = readonly (readonly [Token, bigint])[];

/** Have actions executed in one envelope. */
export function send(actions: readonly Action[], spending: Spending = []) {
  const account = address.peek() ?? "";
  return inTurn(() => {
    const funding = spending.flatMap(([token, units]) => drawing(token, units));
    const operations = [...funding, ...actions.map((action) => ({ account, action }))];
    return carryOutAll(operations).finally(refreshAll);
  }).catch((error) => {
    const key = `liquidity.refusal.${error instanceof Refused && error.code}`;
    throw new Error(hasText(key) ? t(key, { code: error.code }) : failureText(error));
  });
}
