// The key that can pay others, or stake. It is never stored, and the wallet signs for each use.

import { type Action, newSecret, Refused, SCOPE, type Trader } from "@outcry/protocol";
import { type Owner, temporaryTrader } from "../account/owner.ts";
import { wallet } from "../account/session.ts";

const LAG_MS_MAX = 60_000; // of block time behind this machine's clock

/** By account. An account has 32 keys at most, so a tab has the same one authorized again. */
const idleSecrets = new Map<string, Uint8Array>();

wallet.subscribe(() => idleSecrets.clear());

export function withPayer(owner: Owner, work: (payer: Trader) => Promise<void>): Promise<void> {
  return withTemporaryKey(owner, SCOPE.withdraw | SCOPE.trade | SCOPE.transfer, work);
}

/** Do work with the key. A failure drops it: renewing it could revive an envelope that was lost. */
export async function withTemporaryKey(
  owner: Owner,
  scope: number,
  work: (holder: Trader) => Promise<void>,
) {
  const secret = idleSecrets.get(owner.account) ?? newSecret();
  idleSecrets.delete(owner.account);
  await work(await temporaryTrader(owner, scope, secret));
  idleSecrets.set(owner.account, secret);
}

/** Whether a key has expired. A node's clock could say so too early, and have you pay again. */
export function hasEnded(expiresMs: number): boolean {
  return Date.now() > expiresMs + LAG_MS_MAX;
}

/** Have actions executed with the key. Throws the first refusal. */
export async function executeAs(
  payer: Trader,
  actions: readonly Action[],
  onSigned?: (envelope: string) => void,
): Promise<void> {
  const receipt = await payer.submit(actions, onSigned);
  const { code, rejections, message, next } = await payer.outcome(receipt);
  const refusal = code || rejections[0]?.[1];
  if (refusal) throw new Refused(refusal, message, next);
}
