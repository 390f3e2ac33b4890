// Written by scripts/views.py from answers/settlement.py, which explains the fields.

import type { Units } from "../amounts.ts";
import type { TokenView } from "./markets.ts";
import type { EvmView } from "./node.ts";

/** A rollup block. */
export interface RollupView {
  number: number;
  height: number;
  root: string;
  balance_root: string;
  withdrawal_root: string;
  entries: number;
  accumulator: string;
  data_hash: string;
  absent: Units;
  signature: string;
  transaction: string | null;
}

/** Rollup blocks, newest first. */
export interface Rollups {
  rollups: RollupView[];
}

/** A withdrawal, as a leaf of the withdrawal tree. */
export interface LeafView {
  leaf: number;
  account: string;
  token: number;
  units: Units;
  fee: Units;
}

/** A rollup block and its withdrawals. */
export interface RollupDetail {
  rollup: RollupView;
  withdrawals: LeafView[];
}

/** The EVM chain and the vault of this network. */
export interface SettlementView {
  chain_id: number;
  vault: string;
  vault_block: number;
  tokens: TokenView[];
  last_rollup: RollupView | null;
  evm: EvmView;
}

/** A withdrawal, and what is needed to claim it on the chain. */
export interface ClaimView {
  rollup: number;
  index: number;
  account: string;
  token: number;
  units: Units;
  fee: Units;
  proof: string[];
  state: "committed" | "paid" | "payable" | "signed";
  is_dust: boolean;
}

/** Withdrawals, newest first, and what is needed to claim them on the chain. */
export interface Claims {
  withdrawals: ClaimView[];
  given: ClaimView[];
  next: number | null;
}
