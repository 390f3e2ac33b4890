// Written by scripts/views.py from features/notes/types/event_views.py, which explains the fields.

import type { Units } from "../amounts.ts";

/** Free `units` of the account became a private note. */
export interface ShieldedView {
  type: "shielded";
  envelope: string;
  position: number;
  token: number;
  units: Units;
  fee: Units;
  entry: number;
}

/** The account brought the proof of a private payment, and earned `units` of its fee. */
export interface ProofCarriedView {
  type: "carried";
  envelope: string;
  position: number;
  token: number;
  units: Units;
  entry: number;
}

/** The account got `units` out of somebody's private notes. */
export interface UnshieldedView {
  type: "unshielded";
  envelope: string;
  position: number;
  token: number;
  units: Units;
  entry: number;
}

export type PoolEventView = ShieldedView | ProofCarriedView | UnshieldedView;
