// Written by scripts/views.py from features/staking/types/responses.py, which explains the fields.

import type { Units } from "../amounts.ts";

/** The public keys of a validator. */
export interface KeysView {
  consensus: string;
  peer_id: string;
  address: string;
  sealing: string;
  anchor: string;
  evm: string;
}

/** Units of a stake that are free again when `epoch` begins. */
export interface UnbondingView {
  units: Units;
  epoch: number;
}

/** A validator, or a candidate. */
export interface ValidatorView {
  operator: string;
  name: string;
  status: "candidate" | "entering" | "jailed" | "leaving" | "unbonding" | "voting";
  reason: string;
  place: number | null;
  since: number | null;
  power: number;
  power_next: number | null;
  stake: Units;
  unbonding: UnbondingView[];
  score: number;
  jailed_until: number;
  signs_rollups: boolean;
  keys: KeysView;
  keys_next: KeysView | null;
}

/** A member of the next set. */
export interface NextMemberView {
  operator: string;
  name: string;
  place: number;
  power: number;
}

/** The next set. */
export interface NextSetView {
  epoch: number;
  agreed: boolean;
  members: NextMemberView[];
}

/** All validators after the block at `height`. */
export interface ListingView {
  epoch: number;
  height: number;
  time_ms: number;
  began_ms: number;
  ends_ms: number;
  stake_token: string;
  stake_wanted: Units;
  power_total: number;
  in_force: ValidatorView[];
  following: NextSetView | null;
  others: ValidatorView[];
}

/** The validators to which orders are encrypted from `epoch` on, and the proof that it is they. */
export interface SealingView {
  epoch: number;
  left_ms: number;
  certificate: string;
}

/** One of two contents that were signed, and its signature. */
export interface SaidView {
  content: string;
  signature: string;
}

/**
 * A proof that the holder of `key` signed two contents for the same `number` of `kind` in
 * `epoch`.
 */
export interface ContradictionView {
  id: string;
  kind: string;
  epoch: number;
  number: number;
  signer: number;
  height: number;
  operator: string;
  name: string;
  key: string;
  first: SaidView;
  second: SaidView;
  wire: string;
}

/** Proofs that validators signed twice, newest first. */
export interface Contradictions {
  proofs: ContradictionView[];
}

/**
 * A duty that a validator missed, as the block at `height` shows: the block was certified
 * without its vote, or no report link of it came for too long, or the block is the first one
 * since its turn to lead, `round`, failed.
 */
export interface MissedView {
  height: number;
  round: number;
  passed_over: boolean;
}

/**
 * The gain that the validator lost by missing a duty: in the quality of its epoch, in its share
 * of the rewards, and in the factor (3 + Q) / 4 of its power.
 */
export interface CostView {
  quality: number;
  reward: number;
  power: number | null;
}

/** One duty of a validator in one epoch. */
export interface DutyView {
  name: string;
  weight: number;
  hits: number;
  chances: number;
  share: number | null;
  missed: MissedView[];
  cut: boolean;
  cost_each: CostView;
  cost_all: CostView;
}

/**
 * The block at `height` proves that the validator signed two statements of this `kind` where it
 * may sign one, in `epoch`.
 */
export interface ConvictionView {
  kind: string;
  epoch: number;
  height: number;
}

/** The reason for which the validator was punished, "contradiction" or "idle", and how. */
export interface VerdictView {
  reason: string;
  slash_ppm: number;
  jailed: boolean;
}

/** The score of a validator in one epoch. */
export interface ScoreView {
  operator: string;
  name: string;
  place: number;
  epoch: number;
  closed: boolean;
  first: number;
  last: number;
  power: number;
  power_total: number;
  quality: number;
  score_before: number | null;
  score_after: number;
  reward: number;
  jailed_until: number;
  duties: DutyView[];
  convictions: ConvictionView[];
  verdict: VerdictView | null;
  note: string;
}
