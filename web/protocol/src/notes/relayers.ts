// The nodes that send a proof from their own account, as in `features.notes.client.relayers`.

import type { Api } from "../api.ts";
import { encode, hex, unhex, type Value } from "../codec.ts";
import { Refused } from "../refused.ts";
import { requireLiveRules } from "../versions.ts";
import type { EnvelopeView, PoolView } from "../views.ts";
import { pause } from "../waiting.ts";

const LIFETIME_BLOCKS = 1_000; // a proof is executed within so many, or never
const EXECUTED_MS_MAX = 30_000; // then the relayer is not asked about it any more
const POLL_MS = 250;
const ENDED = ["executed", "committed", "final", "rejected"];

export interface Relayer {
  node: string;
  account: Uint8Array;
  /** For one proof, by token, with the network's part. */
  fees: bigint[];
  /** By its own height: that of another node could mark the proof. */
  lastValid: number;
}

/** The nodes that relay now, the present one first. A node is asked only when its turn comes. */
export async function* relayersOf(api: Api): AsyncGenerator<Relayer> {
  await requireLiveRules(api);
  for (const node of new Set([api.node, ...api.nodes])) {
    const offer = await offerOf(api, node);
    if (offer) yield offer;
  }
}

export function noRelayer(): Refused {
  return new Refused("E184", "no node relays proofs at present", "try again, or add another node");
}

/** What a node offers now; null if it relays nothing, fails, or answers nonsense. */
async function offerOf(api: Api, node: string): Promise<Relayer | null> {
  const view = await api.ask<PoolView>(node, { path: "/v1/pool" }).catch(() => null);
  if (!view?.carrier || !Array.isArray(view.carrier.fees)) return null;
  const { account, fees } = view.carrier;
  const areNumbers = [view.height, ...fees].every((number) => /^\d{1,15}$/.test(String(number)));
  if (!areNumbers || !/^0x[0-9a-f]{40}$/.test(account)) return null;
  const lastValid = Number(view.height) + LIFETIME_BLOCKS;
  return { node, account: unhex(account), fees: fees.map(BigInt), lastValid };
}

/** Have an action relayed, or throw the relayer's refusal. Only the log proves either outcome. */
export async function relay(api: Api, { node }: Relayer, action: Value): Promise<void> {
  const body = { spend: hex(encode(action)) };
  const { envelope, position } = await api.ask<{ envelope: string; position: number }>(node, {
    path: "/v1/pool/spends",
    body,
  });
  const path = `/v1/envelopes/${encodeURIComponent(envelope)}`;
  for (const until = Date.now() + EXECUTED_MS_MAX; Date.now() < until; await pause(POLL_MS)) {
    const view = await api.ask<EnvelopeView>(node, { path }).catch(() => null);
    if (!view || !ENDED.includes(view.state)) continue;
    const code = view.code || view.rejections.find(([at]) => at === position)?.[1];
    if (!code) return;
    const isExplained = code === (view.code || view.rejections[0]?.[1]);
    throw isExplained
      ? new Refused(code, view.message, view.next)
      : new Refused(code, "the proof was refused when its turn came", "try again");
  }
}
