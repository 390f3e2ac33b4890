// Whether two nodes tell the same: the network, the validators' keys, and the state at one height.

import type { Api } from "./api.ts";
import { decode, hex, unhex } from "./codec.ts";
import type { Query } from "./endpoint.ts";
import { digest } from "./hashing.ts";
import type { Network } from "./network.ts";
import { isRefused, OTHER_NETWORK } from "./refused.ts";
import type { Blocks, SealingView, Status } from "./views.ts";

const APART_MS_MAX = 30_000; // of block time; beyond, an agreement says nothing about the present

export type Opinion =
  | { verdict: "agrees"; height: number; epoch: number; root: string }
  /** `at` is the height of the roots or the epoch of the keys, and `said` a hash from each node. */
  | { verdict: "differs"; about: "root" | "keys"; at: number; said: [string, string] }
  | { verdict: "differs"; about: "network" }
  | { verdict: "unchecked"; why: "silent" | "behind" };

type Pair<T> = [T, T];
type Ask = <T>(path: string, query?: Query) => Promise<Pair<T>>;

/** Compare two of the nodes of `api`. Never throws. */
export async function compareNodes(
  api: Api,
  network: Network,
  [one, other]: Pair<string>,
): Promise<Opinion> {
  const ask = <T>(path: string, query?: Query) =>
    Promise.all([api.ask<T>(one, { path, query }), api.ask<T>(other, { path, query })]);
  try {
    return await compare(ask, network);
  } catch (error) {
    if (isRefused(error, OTHER_NETWORK)) return { verdict: "differs", about: "network" };
    return { verdict: "unchecked", why: "silent" };
  }
}

async function compare(ask: Ask, network: Network): Promise<Opinion> {
  const [one, other] = await ask<Status>("/v1/status");
  // The newest block may be executed, and not yet be stored.
  const height = Math.max(1, Math.min(one.height, other.height) - 1);
  const epoch = Math.min(one.epoch, other.epoch);
  const roots = both(
    await ask<Blocks>("/v1/blocks", { from: height, to: height }),
    ({ blocks }) => {
      if (blocks[0]?.height !== height) throw new RangeError(`no block ${height}`);
      return hex(unhex(blocks[0].root));
    },
  );
  if (roots[0] !== roots[1]) return { verdict: "differs", about: "root", at: height, said: roots };
  const keys = await keysOf(ask, network, epoch);
  if (keys[0] !== keys[1]) return { verdict: "differs", about: "keys", at: epoch, said: keys };
  const isNear = Math.abs(one.time_ms - other.time_ms) <= APART_MS_MAX;
  if (!isNear || Math.abs(one.epoch - other.epoch) > 1) {
    return { verdict: "unchecked", why: "behind" };
  }
  return { verdict: "agrees", height, epoch, root: roots[0] };
}

/** The hash of the set that each node names for `epoch`, which both have reached. */
async function keysOf(ask: Ask, network: Network, epoch: number): Promise<Pair<string>> {
  if (!network.genesis.exchange.staking) return [network.id, network.id];
  // Orders are sealed to the answer without an epoch, so that is the one to compare, unless a new
  // epoch has begun at one of the nodes.
  let view = await ask<SealingView>("/v1/sealing");
  if (view.some((set) => set.epoch > epoch)) view = await ask("/v1/sealing", { epoch });
  return both(view, ({ certificate }) => {
    if (!certificate) return network.id; // the validators of the genesis
    const [, members] = decode(unhex(certificate)) as [number, Uint8Array];
    return hex(digest("outcry/validator-set/1", network.idBytes, members));
  });
}

function both<T, U>([one, other]: Pair<T>, read: (item: T) => U): Pair<U> {
  return [read(one), read(other)];
}
