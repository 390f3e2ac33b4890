// Carries out an order, step by step: proves, has a node relay, and waits for the signed log.

import { proveTransaction } from "../proving/index.ts";
import { isRefused, Refused } from "../refused.ts";
import type { PoolView } from "../views.ts";
import { pause } from "../waiting.ts";
import { attemptAt, type Prove } from "./drafts.ts";
import type { Holdings, OnStage } from "./holdings.ts";
import { isOpen, type Journal, type Pending, sizeLeft, writeJournal } from "./journal.ts";
import { nextStep, type Step } from "./orders.ts";
import { loansFor } from "./quoting.ts";
import { noRelayer, type Relayer, relay, relayersOf } from "./relayers.ts";
import type { Scan } from "./scanning.ts";

const RELAYERS_MAX = 3; // that are tried for one step; then the call ends with an error
const SHOWN_MS_MAX = 30_000; // from "executed" until the log shows it; then the next is tried
const ROOT_AGE_MS = 60_000; // that a fund asks of a redemption's root
const POLL_MS = 500;
const SPENT_OR_UNDER_WAY = ["E124", "E164"];

/**
 * Carry out a quote, or what is left of the journal's order. If this throws after a proof was
 * sent, the order stays in the journal: the relayer could have it executed, whatever it has said.
 */
export async function send(
  holdings: Holdings,
  { journal, pending }: { journal: Journal; pending: Pending },
  onStage: OnStage = () => {},
): Promise<void> {
  await new Sending(holdings, journal, pending, onStage).run();
}

class Sending {
  readonly #holdings: Holdings;
  readonly #onStage: OnStage;
  #journal: Journal;
  #pending: Pending;

  constructor(holdings: Holdings, journal: Journal, pending: Pending, onStage: OnStage) {
    this.#holdings = holdings;
    this.#journal = journal;
    this.#pending = pending;
    this.#onStage = onStage;
  }

  async run(): Promise<void> {
    for (;;) {
      const { scan } = await this.#holdings.newest(this.#onStage);
      const left = sizeLeft(this.#pending, scan);
      if (left <= 0n) break;
      this.#check(scan);
      const step = await this.#plan(scan, left);
      if (this.#pending.order.kind === "redeemShares") await this.#age(scan);
      await this.#take(scan, step);
    }
    await writeJournal(this.#holdings, this.#journal, null).catch(() => {}); // it is done anyway
  }

  #check(scan: Scan): void {
    const { order, entries, attempts } = this.#pending;
    if (scan.entries < entries) {
      throw new Refused("E182", "the node shows an older log than before", "use another node");
    }
    const foreign = scan.history.filter(
      (moved) => moved.entry >= entries && !attempts.some(({ leaf }) => leaf === moved.leaf),
    );
    if ("position" in order && foreign.some(({ position }) => position === order.position)) {
      const message = "a liquidation or another program has changed the position";
      throw new Refused("E169", message, "look at the position, and begin anew");
    }
  }

  /** An open step is repeated. That of a position gets new prices, and spends the same position. */
  async #plan(scan: Scan, left: bigint): Promise<Step> {
    const { order, fees, step } = this.#pending;
    if (step && isOpen(step, scan) && !("position" in order)) return step;
    return nextStep(order, left, { ...scan, fees, loans: await loansFor(this.#holdings, order) });
  }

  /** Wait until the scan's root is old enough by the time of blocks. */
  async #age({ grownMs }: Scan): Promise<void> {
    for (const until = Date.now() + 2 * ROOT_AGE_MS; Date.now() < until; await pause(2 * POLL_MS)) {
      const ageMs = Number((await this.#holdings.api.get<PoolView>("/v1/pool")).time_ms) - grownMs;
      if (ageMs >= ROOT_AGE_MS) return;
      this.#onStage("ageing", ageMs, ROOT_AGE_MS);
    }
  }

  /** Return when the log shows a leaf of the step as spent, be it by this call or anything else. */
  async #take(scan: Scan, step: Step): Promise<void> {
    const { api, key, network } = this.#holdings;
    const keys = await this.#holdings.provingKeys(this.#onStage);
    const onProgress = (done: number, total: number) => this.#onStage("proving", done, total);
    const prove: Prove = (claim, secrets) => proveTransaction(keys, claim, secrets, { onProgress });
    const faults: unknown[] = [];
    for await (const relayer of relayersOf(api)) {
      if (!this.#affords(relayer)) continue;
      const setting = { key, scan, network: network.idBytes, relayer };
      const { action, leaf } = await attemptAt(setting, this.#pending.order, step, prove);
      const attempts = [...this.#pending.attempts, { leaf, size: step.size }];
      this.#pending = { ...this.#pending, entries: scan.entries, step, attempts };
      this.#journal = await writeJournal(this.#holdings, this.#journal, this.#pending);
      try {
        this.#onStage("relaying", 0, 0);
        await relay(api, relayer, action).catch((error) => {
          if (!isRefused(error, ...SPENT_OR_UNDER_WAY)) throw error;
        });
        return await this.#awaitLog(step);
      } catch (error) {
        if (faults.push(error) === RELAYERS_MAX) break;
      }
    }
    if (isOpen(step, (await this.#holdings.newest()).scan)) throw faults[0] ?? noRelayer();
  }

  #affords({ fees }: Relayer): boolean {
    return this.#pending.fees.every(({ token, units }) => (fees[token] ?? 0n) <= units);
  }

  async #awaitLog(step: Step): Promise<void> {
    this.#onStage("confirming", 0, 0);
    for (const until = Date.now() + SHOWN_MS_MAX; Date.now() < until; await pause(POLL_MS)) {
      const proven = await this.#holdings.newest().catch(() => null);
      if (proven && !isOpen(step, proven.scan)) return;
    }
    this.#holdings.api.demote(this.#holdings.api.node);
    const message = "the proof was sent, and the pool's log does not show it yet";
    throw new Refused("E186", message, "finish it later, which pays only once");
  }
}
