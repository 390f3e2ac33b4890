// The figures that features put into the state root, as validators have signed them.

import type { Api } from "../api.ts";
import { unhex } from "../codec.ts";
import { unpack } from "../loans/entries.ts";
import type { Network } from "../network.ts";
import { checkSigned, SIGNED_MS_MAX } from "../signed.ts";
import type { SignedProofView } from "../views.ts";
import { Seals } from "./seals.ts";

/** The counter that begins with this name, if there is one. Throws if the state is not signed. */
export async function signedCounter(
  api: Api,
  network: Network,
  name: string,
): Promise<unknown[] | undefined> {
  const account = network.genesis.exchange.fee_account; // is always there
  const path = `/v1/accounts/${account}/signed-proof`;
  const view = await api.get<SignedProofView>(path, {}, SIGNED_MS_MAX);
  checkSigned(view, await Seals.of(api, network).validators(), network.idBytes);
  const counters = unpack(unhex(view.proof.counters)) as unknown[];
  return counters.filter(Array.isArray).find(([first]) => first === name);
}
