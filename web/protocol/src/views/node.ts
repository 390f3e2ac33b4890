// Written by scripts/views.py from answers/node.py, which explains the fields.

import type { Units } from "../amounts.ts";

/** A peer of this node. */
export interface PeerView {
  peer_id: string;
  validator: number | null;
  connected: boolean;
  address: string;
}

/** The newest state root that validators with more than two thirds of the power have signed. */
export interface CheckpointView {
  height: number;
  root: string;
}

/** The EVM chain, as this node knows it. */
export interface EvmView {
  reachable: boolean;
  number: number;
  entries_seen: number;
  entries_consumed: number;
  stopped: boolean;
}

/** Which version of the protocol the network runs, and which ones this node knows. */
export interface ProtocolView {
  version: number;
  newest_known: number;
  following: number;
  following_epoch: number;
  following_ms: number;
  announced_ppm: number;
  stops_before_epoch: number;
}

/** The validator of this node, as of its newest block. */
export interface OwnView {
  status: string;
  reason: string;
  jailed_until: number;
  asked: boolean;
  stake: Units;
  short: number;
  score: number;
  needed: boolean;
}

/**
 * The coins of a validator's `account` on the EVM chain, and how many rollup blocks they pay
 * for.
 */
export interface GasView {
  account: string;
  coins: number;
  rollups: number;
}

/** The pool of private notes, whose log has so many `entries`. */
export interface PoolStatus {
  entries: number;
  not_carrying: string;
}

/** A part of the exchange that is paused, because it made the block at `height` fail. */
export interface PauseView {
  kind: "action" | "feature" | "market";
  name: string;
  owner: string | null;
  height: number;
  is_ending: boolean;
}

/** The state of a node at one moment. */
export interface Status {
  name: string;
  role: string;
  version: string;
  network: string;
  pid: number;
  rss_mb: number;
  ready: boolean;
  signing: boolean;
  height: number;
  epoch: number;
  round: number;
  time_ms: number;
  root: string;
  checkpoint: CheckpointView | null;
  validators: number;
  agreement_faults_max: number;
  fairness_faults_max: number;
  passed_over: string[];
  accused: string[];
  peers_connected: number;
  peers: PeerView[];
  evm: EvmView;
  rollup: number;
  mempool: number;
  protocol: ProtocolView | null;
  own: OwnView | null;
  gas: GasView | null;
  clock_ahead_ms: number | null;
  stalled_s: number;
  asking: boolean;
  signer_trouble: string;
  wait_ms: number;
  ends_ms: number;
  pool: PoolStatus | null;
  paused: PauseView[];
}

/** The node takes orders. */
export interface Health {
  ready: boolean;
  height: number;
  time_ms: number;
}

/** The process of the node runs. */
export interface Alive {
  live: boolean;
}

/** A refusal: its code, the reason, and what to do next. */
export interface Refusal {
  code: string;
  message: string;
  next: string;
}
