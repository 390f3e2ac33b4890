// What an order would cost, for its owner to accept. No node learns the order from this.

import { Refused } from "../refused.ts";
import type { LoansView, PoolView } from "../views.ts";
import { memoBytes } from "./boxes.ts";
import type { Amount } from "./entries.ts";
import type { Holdings } from "./holdings.ts";
import { type Journal, type Pending, readJournal } from "./journal.ts";
import { type Cost, costOf, feeTokens, type Order, wholeSize } from "./orders.ts";
import { noRelayer, relayersOf } from "./relayers.ts";

const USUAL_FEES_MAX = 10n; // a dearer relayer is not used

/** As an order's size: all notes of its token, less the fees. */
export const ALL = -1n;

/** An order with its `cost`. It can be sent as long as no tab changes the `journal`. */
export interface Quote {
  pending: Pending;
  cost: Cost;
  journal: Journal;
}

/**
 * Plan an order. A surcharge is a node's word, which the relayer could keep: show the fees before
 * you send, or give a `surchargeMax`. Throws E126, E135, E171, E184, E185, E186, E190, E191, E194.
 */
export async function quote(
  holdings: Holdings,
  wanted: Order,
  surchargeMax?: bigint,
): Promise<Quote> {
  if (wanted.kind === "pay") memoBytes(wanted.memo);
  const journal = await readJournal(holdings);
  if (journal.pending) {
    throw new Refused("E186", "an earlier transaction is still open", "finish or dismiss it first");
  }
  const [{ scan, signed }, loans] = [await holdings.newest(), await loansFor(holdings, wanted)];
  const surcharge = surchargeOf(wanted, loans);
  if (surchargeMax !== undefined && surcharge > surchargeMax) {
    const message = "the node asks for a higher surcharge than it has shown";
    throw new Refused("E185", message, "review the fees again, or use another node");
  }
  const fees = (await feesFor(holdings, feeTokens(wanted), signed.fees)).map(
    ({ token, units }) => ({ token, units: units + surcharge }),
  );
  const means = { ...scan, fees, loans };
  const order = wanted.size === ALL ? { ...wanted, size: wholeSize(wanted, means) } : wanted;
  const pending = { order, fees, entries: scan.entries, attempts: [] };
  const cost = costOf(order, means);
  if (order.kind === "withdraw") await checkDay(holdings, order);
  return { pending, cost, journal };
}

/** Throws E126 before notes are merged for nothing. */
async function checkDay({ api }: Holdings, { token, size }: Order): Promise<void> {
  const { tokens } = await api.get<PoolView>("/v1/pool");
  if (size <= BigInt(tokens[token]?.may_leave ?? 0)) return;
  const next = "withdraw less, or wait until midnight UTC";
  throw new Refused("E126", "this is more than may still leave the pool today", next);
}

/** The node's view of the loans, if planning the order needs it. */
export async function loansFor({ api }: Holdings, order: Order): Promise<LoansView | undefined> {
  return "position" in order || order.kind === "redeem" ? api.get("/v1/loans") : undefined;
}

/** Those of the first relayer that keeps to the limit of `features.notes.client.fees`. */
async function feesFor(
  { api, network }: Holdings,
  tokens: number[],
  networkFees: bigint[],
): Promise<Amount[]> {
  const isFair = ({ token, units }: Amount) => {
    const usual = [networkFees[token], network.genesis.exchange.tokens[token]?.void_bond_units];
    return usual.some((fee = 0n) => units <= USUAL_FEES_MAX * BigInt(fee));
  };
  let fault = noRelayer();
  for await (const relayer of relayersOf(api)) {
    const fees = tokens.map((token) => ({ token, units: relayer.fees[token] ?? 0n }));
    if (fees.every(isFair)) return fees;
    const message = `the relayers ask for more than ${USUAL_FEES_MAX} times the usual fee`;
    fault = new Refused("E185", message, "add another node");
  }
  throw fault;
}

function surchargeOf(order: Order, loans: LoansView | undefined): bigint {
  const asset = "slot" in order ? loans?.pledges[order.slot] : undefined;
  return BigInt((order.kind === "add" ? asset?.add_surcharge : asset?.take_out_surcharge) ?? 0);
}
