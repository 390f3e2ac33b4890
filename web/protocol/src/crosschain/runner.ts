// Carries a trader's swap through. `step` never opens a pop-up of the wallet: it says what it needs.

import type { Action } from "../actions.ts";
import { encode, hex } from "../codec.ts";
import { Refused } from "../refused.ts";
import type { Trader } from "../trader.ts";
import { ChainFault } from "../vault/chain.ts";
import { type OtherChain, TooFewEndpoints } from "./chain.ts";
import { keyHolder, type Lock, type Terms, tradersSide, turnAt } from "./locks.ts";
import type { NoLock, Sighting, SwapNodes } from "./nodes.ts";
import { nextMove, type Paying } from "./policy.ts";
import type { ProvenLock } from "./proofs.ts";
import type { KeyShare } from "./shares.ts";

export const CLOCK_SKEW_MS_MAX = 60_000; // between this machine and block time
const WATCHED_MS = 604_800_000; // after the terms expire, for a late payment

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
  /** The outcome when two endpoints last saw the joint address empty. */
  outcome?: Outcome;
}

/** Stores the changes that follow from the stored record, atomically, and returns the result. */
export type Journal = (change: (stored: SwapRecord) => Partial<SwapRecord>) => Promise<SwapRecord>;

/** "unconfirmed": the solver took the lock in its turn. "expired": it has no lock. */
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
    if (!seen.lock) return this.#awaitLock(seen);
    const { lock } = seen;
    if (lock.status !== "open") return { lock, ...(await this.#finish(seen, trader)) };
    const { move, payment, record, isInTurn } = await this.#decide(seen);
    const isUndone = lock.decision === "cancelled" || record.backsOut || move === "return";
    const isPaid = payment === "pending" || payment === "final";
    const undecided = isUndone ? "undoing" : isPaid ? "finalizing" : "paying";
    const stage = lock.decision === "confirmed" ? "finishing" : undecided;
    if (!trader) return { stage, lock, need: "key" };
    if (move === "pay" && record.paying === "unsigned") return { stage, lock, need: "payment" };
    if (move === "take" || record.hasSentTake) {
      await this.#journal(() => ({ hasSentTake: true }));
      // The first take may never have left, and in the solver's turn the share gives it both.
      if (move === "take" || isInTurn) await this.#send(trader, this.#share.take());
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
    const ageMs = seen.ageMs + Math.max(0, Date.now() - beganMs); // the machine may have slept
    const [side, turn] = [tradersSide(terms), turnAt(seen.lock, seen.clockMs)];
    const move = nextMove(seen.lock, side, { ...seen, ageMs, payment, paying, backsOut });
    const isInTurn = turn.side === side && seen.clockMs + ageMs < turn.endsMs;
    return { move, payment, record, isInTurn };
  }

  /** A refusal binds nobody: the solver can open the lock until the terms expire. */
  async #awaitLock({ refusal, isGone }: NoLock): Promise<Progress> {
    if (refusal) await this.backOut();
    const { terms, request, backsOut, paying } = await this.#journal(() => ({}));
    const risksNothing = backsOut && terms.direction === "deposit" && paying === "unsigned";
    if (isGone || risksNothing) {
      return { stage: "ended", outcome: "expired", refusal, isOver: isGone };
    }
    if (request && !backsOut && Date.now() < terms.expiresMs) await this.#nodes.relay(request);
    return { stage: backsOut ? "abandoned" : "requested", refusal };
  }

  /** Sweep the joint address if the trader has its key, and close the lock once that is final. */
  async #finish({ lock, timeMs }: ProvenLock, trader: Trader | null): Promise<Progress> {
    const [isDeposit, isTaken] = [lock.terms.direction === "deposit", lock.status === "taken"];
    const taken = isDeposit || lock.decision === "confirmed" ? "completed" : "unconfirmed";
    const ending = isTaken ? taken : "undone";
    if (keyHolder(lock) !== tradersSide(lock.terms) || lock.isClosed) {
      return { stage: "ended", outcome: ending, isOver: true };
    }
    const stage = isTaken ? "finishing" : "undoing";
    const { paying, outcome: before } = await this.#journal(() => ({}));
    const sweep = await this.#chain.sweep(lock, this.#share).catch((error) => {
      if (!(error instanceof TooFewEndpoints)) throw error;
    });
    if (!sweep) {
      // The wallet can leave the chain after a sweep. One endpoint can only call it back.
      const isEmpty = before && !(await this.#chain.mayHavePayment(lock));
      return isEmpty ? { stage: "ended", outcome: before } : { stage, need: "chain" };
    }
    if (sweep === "lacks_gas") return { stage, need: "gas" };
    if (sweep === "sent" || (sweep === "unused" && ending === "completed")) return { stage };
    // A sweep does not show that the payment has come: anybody can send a little.
    const isAwaited = isDeposit
      ? paying === "signed" || paying === "unknown"
      : taken !== "completed";
    const mayBePaid = isAwaited && timeMs < lock.terms.expiresMs + WATCHED_MS;
    const outcome = isDeposit && mayBePaid && sweep === "unused" ? "unpaid" : ending;
    await this.#journal(() => ({ outcome }));
    if (trader && sweep !== "swept" && !mayBePaid) {
      await this.#send(trader, this.#share.step(lock, "close"));
    }
    return { stage: "ended", outcome };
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
