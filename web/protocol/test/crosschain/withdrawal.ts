// The withdrawal of the vectors, which the solver has taken unconfirmed.

import { KeyShare, type SwapRecord } from "../../src/crosschain/index.ts";
import { readLock } from "../../src/crosschain/locks.ts";
import type { Journal } from "../../src/crosschain/runner.ts";
import { unhex } from "../../src/index.ts";
import { developmentWallet } from "../../src/vault/development.ts";
import vectors from "./vectors.json" with { type: "json" };

const endpoint = { request: async () => "0x7a69" };

export const DAY_MS = 86_400_000;
export const network = unhex(vectors.keys.network);
export const wallet = developmentWallet(vectors.keys.wallet as `0x${string}`, 31_337, endpoint);
export const lock = readLock(unhex(vectors.proof.record));
export const { terms } = lock;
export const share = await KeyShare.derive(wallet, network, terms);

export function newJournal(): Journal {
  const record = { terms, paying: "unsigned" } as SwapRecord;
  return async (change) => ({ ...Object.assign(record, change(record)) });
}
