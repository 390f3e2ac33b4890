// Written by scripts/views.py from features/staking/types/event_views.py, which explains the fields.

import type { Units } from "../amounts.ts";

/** The account has registered the validator `name`. */
export interface JoinedView {
  type: "joined";
  envelope: string;
  name: string;
  stake: Units;
}

/** `units` of the account's stake have moved. */
export interface StakeChangedView {
  type: "stake_changed";
  units: Units;
  change: string;
  reason: string;
}

/** The account lost `units` of its stake, which are `slash_ppm` millionths of it. */
export interface SlashedView {
  type: "slashed";
  units: Units;
  slash_ppm: number;
}

/** The account got the reward of its validator for the epoch before. */
export interface RewardedView {
  type: "rewarded";
  token: number;
  units: Units;
  source: string;
}

/** The account's validator was jailed: it is in no set until it is released. */
export interface JailedView {
  type: "jailed";
  epoch: number;
}

/** The account has asked for the release of its validator from jail. */
export interface ReleaseAskedView {
  type: "release_asked";
  envelope: string;
}

/** The account's validator was released from jail and can be elected again. */
export interface ReleasedView {
  type: "released";
  epoch: number;
}

/** The account's validator leaves the set of validators. */
export interface LeavingView {
  type: "leaving";
  reason: string;
}

/** The account's validator has other keys from the next set on. */
export interface KeysRotatedView {
  type: "keys_rotated";
  envelope: string;
  key: string;
}

/**
 * The account is one of those to which the genesis gives a part of all fees, and got that part
 * of this block's.
 */
export interface CollectedFeesView {
  type: "fees_collected";
  token: number;
  units: Units;
  source: string;
}

export type StakeEventView =
  | JoinedView
  | StakeChangedView
  | SlashedView
  | RewardedView
  | JailedView
  | ReleaseAskedView
  | ReleasedView
  | LeavingView
  | KeysRotatedView
  | CollectedFeesView;
