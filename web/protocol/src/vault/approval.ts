// Letting a contract take an exact amount of a token, by transactions.

import * as AbiFunction from "ox/AbiFunction";
import { pause } from "../waiting.ts";
import { type Chain, ChainFault } from "./chain.ts";
import { TOKEN, view } from "./contracts.ts";
import type { Allowance } from "./permit.ts";

const APPROVAL_MS_MAX = 600_000; // an approval that is in no block by then is "silent"
const POLL_MS = 1_000;

type OnStep = (step: "approval" | "approving") => void;

export function allowance(chain: Chain, { token, owner, spender }: Allowance): Promise<bigint> {
  return view(chain, token, TOKEN.allowance, owner, spender);
}

/** Approve the amount unless it is allowed, and wait until the chain shows that. */
export async function approve(chain: Chain, wanted: Allowance, onStep: OnStep = () => {}) {
  const allowed = await allowance(chain, wanted);
  if (allowed >= wanted.value) return;
  // Some tokens, such as USDT, change an approval to nothing else than zero.
  if (allowed > 0n) await setAllowance(chain, { ...wanted, value: 0n }, onStep);
  await setAllowance(chain, wanted, onStep);
}

/** Waits for the allowance, since a wallet can send the approval again under another hash. */
async function setAllowance(chain: Chain, wanted: Allowance, onStep: OnStep): Promise<void> {
  onStep("approval");
  const data = AbiFunction.encodeData(TOKEN.approve, [wanted.spender, wanted.value]);
  const transaction = await chain.send(wanted.owner, { to: wanted.token, data });
  onStep("approving");
  for (const end = Date.now() + APPROVAL_MS_MAX; Date.now() < end; ) {
    const allowed = await allowance(chain, wanted);
    if (wanted.value ? allowed >= wanted.value : allowed === 0n) return;
    if ((await chain.receipt(transaction))?.isSuccess === false) throw new ChainFault("reverted");
    await pause(POLL_MS);
  }
  throw new ChainFault("silent");
}
