// Sends swaps and changes of liquidity, with the dollars that they need out of the cross margin.

import { type Action, Refused, SCOPE, type Token, type Trader } from "@outcry/protocol";
import { enterChain, presentOwner, temporaryTrader } from "../account/owner.ts";
import { address } from "../account/session.ts";
import { hasText, t } from "../app/texts.ts";
import { drawing } from "../orders/margin/backing.ts";
import { carryOutAll, inTurn } from "../orders/sending.ts";
import { failureText } from "../orders/wording.ts";
import { refreshAll } from "./pools.ts";

export type Spending = readonly (readonly [Token, bigint])[];

/** Have actions executed in one envelope, by the browser's trading key unless told. */
export function send(actions: readonly Action[], spending: Spending = [], signer?: Trader) {
  const account = signer?.account ?? address.peek() ?? "";
  return inTurn(() => {
    const funding = spending.flatMap(([token, units]) => drawing(token, units));
    const operations = [...funding, ...actions.map((action) => ({ account, action }))];
    return carryOutAll(operations, undefined, signer).finally(refreshAll);
  }).catch((error) => {
    const key = `liquidity.refusal.${error instanceof Refused && error.code}`;
    throw new Error(hasText(key) ? t(key, { code: error.code }) : failureText(error));
  });
}

/** The trading key cannot pay others, so the wallet signs for a key that is used once. */
export async function sendPayment(action: Action, spending: Spending): Promise<void> {
  const owner = presentOwner();
  await enterChain(owner);
  const signer = await temporaryTrader(owner, SCOPE.trade | SCOPE.transfer | SCOPE.withdraw);
  await send([action], spending, signer);
}
