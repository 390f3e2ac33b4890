// Carries a trader's swap through. `step` never opens a pop-up of the wallet: it says what it needs.

import type { Action } from "../actions.ts";
import { encode, hex } from "../codec.ts";
import { Refused } from "../refused.ts";
import type { Trader } from "../trader.ts";
import { ChainFault } from "../vault/chain.ts";
import { type OtherChain, TooFewEndpoints } from "./chain.ts";
import { keyHolder, type Lock, type Terms, tradersSide } from "./locks.ts";
import type { Sighting, SwapNodes } from "./nodes.ts";
import { nextMove, type Paying } from "./policy.ts";
import type { KeyShare } from "./shares.ts";

export const CLOCK_SKEW_MS_MAX = 60_000; // between this machine and block time
const WATCHED_MS = 604_800_000; // after the terms expire, for a late payment or a hidden lock

/** What is stored of a swap before its `request` leaves. Each change is stored before its effect. */
export interface SwapRecord {
  id: string;
  terms: Terms;
  scalar: Uint8Array;
  /** Empty if another program began the swap. */
  request: string;
  paying: Paying;
  backsOut?: boolean;
  hasSentTake?: boolean;
  isSwept?: boolean;
}

/** Stores the changes that follow from the stored record, atomically, and returns the result. */
export type Journal = (change: (stored: SwapRecord) => Partial<SwapRecord>) => Promise<SwapRecord>;

/** "unconfirmed": the solver took the lock in its turn. "expired": no node has a lock. */
export type Outcome = "completed" | "undone" | "unpaid" | "unconfirmed" | "expired";

export interface Progress {
  stage: "requested" | "abandoned" | "paying" | "finalizing" | "finishing" | "undoing" | "ended";
  /** What it needs of the wallet: a trading key, the payment, a second endpoint, or gas. */
  need?: "key" | "payment" | "chain" | "gas";
  lock?: Lock;
  refusal?: string;
  outcome?: Outcome;
  /** Whether nothing is left to do or to watch, so that the record can go. */
  isOver?: boolean;
}

export class SwapRunner {
  readonly #share: KeyShare;
  readonly #journal: Journal;
  readonly #nodes: SwapNodes;
  readonly #chain: OtherChain;
  #lastSent = "";

  constructor(share: KeyShare, journal: Journal, nodes: SwapNodes, chain: OtherChain) {
    this.#share = share;
    this.#journal = journal;
    this.#nodes = nodes;
    this.#chain = chain;
  }

  /** Make the next move. Whatever it throws, it can be repeated. */
  async step(trader: Trader | null): Promise<Progress> {
    const seen = await this.#nodes.look();
    if (!seen.lock) return this.#awaitLock(seen.refusal);
    const { lock } = seen;
    if (lock.status !== "open") return { lock, ...(await this.#finish(lock, trader)) };
    const { move, payment, record } = await this.#decide(seen);
    const isUndone = lock.decision === "cancelled" || record.backsOut || move === "return";
    const isPaid = payment === "pending" || payment === "final";
    const undecided = isUndone ? "undoing" : isPaid ? "finalizing" : "paying";
    const stage = lock.decision === "confirmed" ? "finishing" : undecided;
    if (!trader) return { stage, lock, need: "key" };
    if (move === "pay" && record.paying === "unsigned") return { stage, lock, need: "payment" };
    if (move === "take" || record.hasSentTake) {
      await this.#journal(() => ({ hasSentTake: true }));
      await this.#send(trader, this.#share.take());
    } else if (move === "return" && (payment !== "unknown" || record.paying === "unsigned")) {
      // A wallet may report a rejection, and pay all the same.
      const isEmpty = payment === "missing" || payment === "unknown";
      const { paying } = await this.#journal((stored) => ({
        paying: isEmpty && stored.paying !== "signed" ? "declined" : "signed",
      }));
      if (paying === "declined") await this.#send(trader, this.#share.step(lock, move));
    } else if (move === "confirm" || move === "cancel") {
      await this.#send(trader, this.#share.step(lock, move));
    } else if (payment === "unknown" && (stage === "paying" || move === "return")) {
      return { stage, lock, need: "chain" };
    }
    return { stage, lock };
  }

  /** Ask the wallet for the payment, if it is due and no tab has ever asked. */
  async pay(): Promise<void> {
    await this.#chain.enter();
    const seen = await this.#nodes.look();
    if (!seen.lock || (await this.#decide(seen)).move !== "pay") return;
    let isFirst = false;
    await this.#journal(({ paying }) => {
      isFirst = paying === "unsigned";
      return isFirst ? { paying: "signed" } : {};
    });
    if (!isFirst) return;
    await this.#chain.pay(seen.lock).catch(async (error) => {
      // After any other fault, the wallet may have paid or may still pay.
      const isUnsent = ["refused", "other_chain"].includes(ChainFault.of(error).kind);
      if (isUnsent) await this.#journal(() => ({ paying: "declined" }));
      throw error;
    });
  }

  /** Undo the swap, as far as that is still possible. */
  async backOut(): Promise<void> {
    await this.#journal(() => ({ backsOut: true }));
  }

  async #decide(seen: Sighting & { lock: Lock }) {
    const beganMs = Date.now();
    const payment = await this.#chain.payment(seen.lock);
    const record = await this.#journal(() => ({}));
    const { paying, backsOut = false, terms } = record;
    const ageMs = seen.ageMs + Date.now() - beganMs; // the machine may have slept meanwhile
    const evidence = { ...seen, ageMs, payment, paying, backsOut };
    return { move: nextMove(seen.lock, tradersSide(terms), evidence), payment, record };
  }

  /** A refusal binds nobody: the solver can open the lock until the terms expire. */
  async #awaitLock(refusal: string): Promise<Progress> {
    if (refusal) await this.backOut();
    const { terms, request, backsOut, paying } = await this.#journal(() => ({}));
    const lateMs = Date.now() - terms.expiresMs;
    const risksNothing = backsOut && terms.direction === "deposit" && paying === "unsigned";
    if (lateMs > CLOCK_SKEW_MS_MAX || risksNothing) {
      return { stage: "ended", outcome: "expired", refusal, isOver: lateMs > WATCHED_MS };
    }
    if (request && !backsOut && lateMs < 0) await this.#nodes.relay(request);
    return { stage: backsOut ? "abandoned" : "requested", refusal };
  }

  /** Sweep the joint address if the trader has its key, and close the lock once that is final. */
  async #finish(lock: Lock, trader: Trader | null): Promise<Progress> {
    const [isDeposit, isTaken] = [lock.terms.direction === "deposit", lock.status === "taken"];
    const taken = isDeposit || lock.decision === "confirmed" ? "completed" : "unconfirmed";
    const ended = { stage: "ended", outcome: isTaken ? taken : "undone" } as const;
    if (keyHolder(lock) !== tradersSide(lock.terms) || lock.isClosed) {
      return { ...ended, isOver: true };
    }
    const stage = isTaken ? "finishing" : "undoing";
    const { isSwept, paying } = await this.#journal(() => ({}));
    // Once two endpoints have seen the sweep, the wallet can leave the chain.
    const sweep = await this.#chain.sweep(lock, this.#share, isSwept ? 1 : 2).catch((error) => {
      if (!(error instanceof TooFewEndpoints)) throw error;
    });
    if (!sweep) return isSwept ? ended : { stage, need: "chain" };
    if (sweep === "lacks_gas") return { stage, need: "gas" };
    if (sweep === "sent" || (sweep === "unused" && ended.outcome === "completed")) return { stage };
    await this.#journal(() => ({ isSwept: true }));
    const mayBePaid = !isDeposit || paying === "signed" || paying === "unknown";
    if (sweep === "unused" && mayBePaid && Date.now() < lock.terms.expiresMs + WATCHED_MS) {
      return isDeposit ? { ...ended, outcome: "unpaid" } : ended;
    }
    if (sweep === "swept" || !trader) return ended;
    await this.#send(trader, this.#share.step(lock, "close"));
    return ended;
  }

  /** Only the next proven state shows that it has counted. If not, another node gets it. */
  async #send(trader: Trader, action: Action): Promise<void> {
    const sent = hex(encode(action));
    if (sent === this.#lastSent) this.#nodes.changeNode();
    this.#lastSent = sent;
    const outcome = await trader.outcome(await trader.submit([action]));
    const code = outcome.code || outcome.rejections[0]?.[1];
    if (code) throw new Refused(code, "the exchange has refused a step", "wait for the next try");
  }
}
