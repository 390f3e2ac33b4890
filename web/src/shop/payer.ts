// The key that can pay others, or stake. It is never stored, and the wallet signs for each use.

import { type Action, newSecret, Refused, SCOPE, type Token, type Trader } from "@outcry/protocol";
import { isProvenRejected } from "@outcry/protocol/rejections";
import { type Owner, temporaryTrader } from "../account/owner.ts";
import { wallet } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { t } from "../send/texts.ts";

const LAG_MS_MAX = 60_000; // of block time behind this machine's clock

/** The most that an action takes out of the free balance. */
export type Cost = readonly [Token, bigint];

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
  onSigned?: (envelope: string, nonce: number) => void,
): Promise<void> {
  const receipt = await payer.submit(actions, onSigned);
  const { code, rejections, message, next } = await payer.outcome(receipt);
  const refusal = code || rejections[0]?.[1];
  if (refusal) throw new Refused(refusal, message, next);
}

/**
 * As `executeAs`, for an action that would pay again if the user repeated it. A node can execute
 * what it calls refused, and hold back what it calls executed. So unless proofs agree with its
 * word, this throws an error that `isInDoubt`.
 */
export async function payAs(
  payer: Trader,
  action: Action,
  [{ id }, units]: Cost,
  onSigned?: (envelope: string, nonce: number) => void,
): Promise<void> {
  const rights = await payer.rights();
  const prove = () => rights.proven().catch(() => null);
  const held = (await prove())?.free[id] ?? 0n;
  let signed: { envelope: string; nonce: number } | undefined;
  let refusal: Refused | undefined;
  await executeAs(payer, [action], (envelope, nonce) => {
    signed = { envelope, nonce };
    onSigned?.(envelope, nonce);
  }).catch((error) => {
    if (!signed || !(error instanceof Refused) || error.isInDoubt) throw error;
    refusal = error;
  });
  if (signed && refusal && (await isProvenRejected(api, network, signed.envelope))) throw refusal;
  if (signed && !refusal) {
    const after = await prove();
    // A first proof without the cost may be from before the money was drawn from the margin.
    const isUnpaid = units && held >= units && (after?.free[id] ?? 0n) >= held;
    if (after?.hasUsed(signed.nonce) && !isUnpaid) return;
  }
  const { code = "E446", message = t("send.successUnproven") } = refusal ?? {};
  throw Object.assign(new Refused(code, message, t("send.refusalUnproven")), { isInDoubt: true });
}
