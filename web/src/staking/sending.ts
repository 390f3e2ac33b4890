// Sends the actions of a delegator. The browser's trading key never gets the scope for them.

import { type Action, Refused, SCOPE } from "@outcry/protocol";
import { presentOwner } from "../account/owner.ts";
import { type Cost, executeAs, payAs, withTemporaryKey } from "../shop/payer.ts";
import { hasText, t } from "./texts.ts";

/** For `useLoaded`: read anew after each action, and now and then. */
export const REFRESH = { everyMs: 10_000, refreshers: new Set<() => Promise<void>>() };

/** Have the wallet authorize a key that can only stake, and execute an action with it. */
export async function send(action: Action, cost?: Cost): Promise<"executed" | "unconfirmed"> {
  let isSigned = false;
  const onSigned = () => (isSigned = true);
  try {
    await withTemporaryKey(presentOwner(), SCOPE.stake, (holder) =>
      cost ? payAs(holder, action, cost, onSigned) : executeAs(holder, [action], onSigned),
    );
    return "executed";
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    const { code, message, isInDoubt } = error;
    if (isSigned && isInDoubt) return "unconfirmed";
    const advice = `staking.refusal.${code}`; // the node's names commands
    throw hasText(advice) ? new Refused(code, message, t(advice)) : error;
  } finally {
    for (const refresh of REFRESH.refreshers) void refresh();
  }
}
