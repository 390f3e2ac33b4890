// Solvers' signed quotes, and the terms that follow from one: `features.crosschain.types.quotes`.

import { checksum } from "ox/Address";
import { decode, encode, hex, unhex } from "../codec.ts";
import { newSecret } from "../envelope.ts";
import { digest } from "../hashing.ts";
import type { SolverList, SolverView } from "../views.ts";
import { type Direction, SOLVER_TURN_MS, type Terms } from "./locks.ts";
import { signerOf } from "./shares.ts";

const REQUEST_MS = 180_000; // for the wallet's pop-ups and the solver's answer

type Integer = number | bigint;
type QuoteRecord = [Direction, number, string, string, Integer, Integer, string, Integer, string];
type SheetRecord = [Uint8Array, QuoteRecord[], number, Uint8Array];

export type Route = Pick<Terms, "direction" | "token" | "chain" | "asset">;

/** `unitsMax` are worth `paymentMax`. The solver's bond and record are a node's word. */
export interface Quote extends Route {
  solver: SolverView;
  unitsMin: bigint;
  unitsMax: bigint;
  paymentMax: bigint;
  fee: bigint;
  gas: bigint;
}

/** A quote for one amount. The trader gets `received`: the `units`, or else the `payment`. */
export interface Offer extends Quote {
  units: bigint;
  payment: bigint;
  received: bigint;
}

/** The quotes for a route that their solvers have signed, and that have not expired. */
export function quotesFor(route: Route, { solvers, time_ms }: SolverList, network: Uint8Array) {
  const wanted = [route.direction, route.token, route.chain, route.asset && checksum(route.asset)];
  return solvers.flatMap((solver) =>
    signedQuotes(solver, Number(time_ms), network)
      .filter((quote) => wanted.every((part, at) => part === quote[at]))
      .map(([, , , asset, least, most, payment, fee, gas]): Quote => {
        const range = { unitsMin: BigInt(least), unitsMax: BigInt(most) };
        const price = { paymentMax: BigInt(payment), fee: BigInt(fee), gas: BigInt(gas) };
        return { ...route, asset, solver, ...range, ...price };
      }),
  );
}

/** The offers for `sent` units of the asset, or in a withdrawal of the token; the best first. */
export function offersFor(quotes: readonly Quote[], sent: bigint): Offer[] {
  return quotes
    .map((quote) => offerOf(quote, sent))
    .filter((one) => one.received > 0n && one.unitsMin <= one.units && one.units <= one.unitsMax)
    .sort((one, other) => Number(other.received - one.received));
}

/** They expire by this machine's clock: a node could name a time at which the trader is away. */
export function termsOf(offer: Offer, trader: string): Terms {
  const { direction, token, units, chain, asset, payment, gas } = offer;
  const accounts = { trader, solver: offer.solver.address, address: checksum(trader) };
  const rest = { turnMs: SOLVER_TURN_MS, expiresMs: Date.now() + REQUEST_MS, salt: newSecret() };
  return { direction, ...accounts, token, units, chain, asset, payment, gas, ...rest };
}

function offerOf(quote: Quote, sent: bigint): Offer {
  const { unitsMax, paymentMax, fee } = quote;
  if (quote.direction === "deposit") {
    const units = (sent * unitsMax) / (paymentMax || 1n) - fee;
    return { ...quote, units, payment: sent, gas: 0n, received: units };
  }
  const payment = ((sent - fee) * paymentMax) / unitsMax;
  return { ...quote, units: sent, payment, received: payment };
}

function signedQuotes({ address, sheet }: SolverView, nowMs: number, network: Uint8Array) {
  if (!sheet) return [];
  const [solver, quotes, expiresMs, signature] = decode(unhex(sheet)) as SheetRecord;
  const signed = digest("outcry/crosschain/quotes/1", network, encode([solver, quotes, expiresMs]));
  const isSigned = hex(solver) === address && signerOf(signed, signature) === address;
  return isSigned && expiresMs > nowMs ? quotes : [];
}
