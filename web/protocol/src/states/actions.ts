// The actions of proven markets, as in `features.proven.types.actions`.

import type { Action, Lifetime, Side } from "../actions.ts";
import type { Grid } from "../amounts.ts";
import { bigEndian, concat } from "../codec.ts";
import { toWord } from "../proving/scalars.ts";
import * as encode from "../views/encoders.ts";
import type { JubjubKey } from "./babyjubjub.ts";
import { orderHash, packOrder, type StateOrder } from "./orders.ts";

const PPM = 1_000_000n;
const LIFETIMES = { gtc: 1, ioc: 2, fok: 3, post_only: 4 } satisfies Record<Lifetime, number>;

/** Its tokens have their numbers in the state. `feePpm` is the higher of its two fees. */
export interface StateMarket {
  base: { number: number };
  quote: { number: number };
  grid: Grid;
  feePpm: number;
}

export type Consent = readonly [head: Uint8Array, terms: Uint8Array, signature: Uint8Array];

/** What a limit order sells at most, and gets for that at least, after its fee. */
export function limitAmounts(market: StateMarket, side: Side, ticks: number, lots: number) {
  const base = [market.base.number, BigInt(lots) * market.grid.lotUnits] as const;
  const quote = [market.quote.number, market.grid.notional(ticks, lots)] as const;
  const [[sells, most], [buys, gross]] = side === "buy" ? [quote, base] : [base, quote];
  return { sells, buys, most, least: (gross * (PPM - BigInt(market.feePpm))) / PPM };
}

/** The two fields of an order that its rank stands for. */
export function splitRank(rank: bigint): { fence: number; number: number } {
  return { fence: Number(rank >> 32n), number: Number(BigInt.asUintN(32, rank)) };
}

/** An order with its second signature. Throws if a field does not fit. */
export function signConsent(order: StateOrder, key: JubjubKey, domain: bigint): Consent {
  const { head, terms } = packOrder(order);
  const { r, s } = key.sign(orderHash(order, domain));
  return [bigEndian(head, 16), bigEndian(terms, 24), concat([...key.public, ...r, s].map(toWord))];
}

export function placeProven(consent: Consent, lifetime: Lifetime = "gtc"): Action {
  return encode.placeProven(consent, LIFETIMES[lifetime]);
}

export { cancelProven, payProven } from "../views/encoders.ts";
