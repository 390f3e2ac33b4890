// Which keys of an account may chat, by the account's proof: no node can name others.

import type { Api } from "../api.ts";
import { SCOPE } from "../authorization.ts";
import { hex } from "../codec.ts";
import type { Network } from "../network.ts";
import { type ProvenAccount, provenAccount } from "../trust/accounts.ts";

/** Until when each key of an account may chat, or could. */
export type ChatKeys = Map<string, number>;

const NOBODY = hex(new Uint8Array(20));

/** From the first node that proves them; null before the account's first deposit. */
export async function provenKeys(
  api: Api,
  network: Network,
  account: string,
): Promise<ChatKeys | null> {
  const proven = await provenAccount(api, network, account);
  return proven && chatKeys(proven);
}

/**
 * Those of brokers and subaccounts are left out: they may speak for an account in public, not
 * decide who reads with it.
 */
export function chatKeys({ keys }: ProvenAccount): ChatKeys {
  const own = keys.filter(
    ({ scope, broker, subaccount }) => scope & SCOPE.chat && broker === NOBODY && !subaccount,
  );
  return new Map(own.map(({ key, expiresMs }) => [key, expiresMs]));
}
