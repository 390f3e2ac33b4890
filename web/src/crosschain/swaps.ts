// Begins swaps, and continues the stored ones. Only a tab in which the user has begun or continued
// a swap opens the wallet's pop-ups for it.

import { pause, requireLiveRules } from "@outcry/protocol";
import {
  type ChainSettings,
  KeyShare,
  type Lock,
  type Offer,
  OtherChain,
  type Progress,
  SwapNodes,
  SwapRunner,
  termsOf,
} from "@outcry/protocol/crosschain";
import { effect, signal, untracked } from "@preact/signals";
import { explainFault } from "../account/attempt.tsx";
import { lacksKey } from "../account/key.ts";
import {
  detectContract,
  enableTrading,
  enterChain,
  failSigning,
  presentOwner,
} from "../account/owner.ts";
import { address, trader, wallet } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { tokenOf } from "../app/tokens.ts";
import { drawing } from "../orders/margin/backing.ts";
import { carryOutAll } from "../orders/sending.ts";
import { deleteSwap, type StoredSwap, updateSwap } from "./store.ts";
import { t } from "./texts.ts";
import { refresh, stored } from "./watching.ts";
import { chainOf, titleOf } from "./wording.ts";

const FRESH_MS = 20_000; // a stage that is older is looked at less often
const POLL_MS = { fresh: 500, old: 4_000, ended: 60_000 };
const ANSWER_MS_MIN = 15_000; // terms that expire sooner are not sent

export const swaps = signal<Swap[]>([]);

export class Swap {
  readonly record: StoredSwap;
  readonly chain: OtherChain;
  readonly runner: SwapRunner;
  readonly progress = signal<Progress | null>(null);
  /** Why the last step has failed, and why the last request to the wallet. */
  readonly trouble = signal("");
  readonly problem = signal("");
  readonly isInWallet = signal(false);
  readonly isShown = signal(true);
  /** What this tab has asked the wallet for; null if it may not ask by itself. */
  #asked: Set<Progress["need"]> | null = null;
  #changedMs = Date.now();

  constructor(record: StoredSwap, settings: ChainSettings) {
    const share = new KeyShare(network.idBytes, record.terms, record.scalar);
    const nodes = new SwapNodes(api, network, share);
    this.record = { ...record, paying: "unknown" }; // counts only if the stored one is gone
    this.chain = new OtherChain(settings, presentOwner().provider);
    this.runner = new SwapRunner(share, (one) => updateSwap(this.record, one), nodes, this.chain);
    this.isShown.value = !record.hasEnded;
  }

  /** Ask the wallet for what the swap needs, now and later. */
  async attend(need = this.progress.peek()?.need): Promise<void> {
    this.#asked ??= new Set(["gas"]); // that costs money, so it always takes a click
    if (!need || this.isInWallet.peek()) return;
    this.#asked.add(need);
    this.problem.value = "";
    this.isInWallet.value = true;
    try {
      const lock = this.progress.peek()?.lock;
      await (need === "key" ? enableTrading() : this.chain.enter());
      if (need === "payment") await this.runner.pay();
      if (need === "gas" && lock) await this.chain.addGas(lock);
    } catch (error) {
      this.problem.value = explainFault(error, need === "key" ? undefined : this.chain.settings);
    }
    this.isInWallet.value = false;
    this.#changedMs = Date.now();
  }

  /** Step until it is over, or the account changes. Tabs take turns. */
  async run(): Promise<void> {
    const name = `outcry.swap.${this.record.id}`;
    while (swaps.peek().includes(this) && !this.progress.peek()?.isOver) {
      const step = navigator.locks?.request(name, () => this.#step()) ?? this.#step();
      const trouble = await step.then(() => "", explainFault);
      this.trouble.value = trouble;
      const isFresh = Date.now() - this.#changedMs < FRESH_MS && !trouble;
      await pause(POLL_MS[isFresh ? "fresh" : this.progress.peek()?.outcome ? "ended" : "old"]);
    }
  }

  async #step(): Promise<void> {
    const [before, key] = [this.progress.peek(), trader.peek()];
    const now = await this.runner.step(key?.account === this.record.terms.trader ? key : null);
    if (!swaps.peek().includes(this)) return;
    if (now.need === "key" && !lacksKey.peek()) now.need = undefined; // it is still being read
    this.progress.value = { ...now, refusal: now.refusal || before?.refusal };
    if (now.need && this.#asked?.has(now.need) === false) void this.attend();
    if (now.stage !== before?.stage) await this.#announce(now);
    if (now.isOver) await deleteSwap(this.record.id);
  }

  async #announce({ outcome }: Progress): Promise<void> {
    const { terms } = await updateSwap(this.record, () => ({ hasEnded: Boolean(outcome) }));
    this.#changedMs = Date.now();
    void refresh();
    this.isShown.value ||= !outcome;
    if (!outcome || !this.isShown.peek()) return;
    const text = `${titleOf(terms)}. ${t(`crosschain.outcome.${outcome}`)}`;
    notify(text, outcome === "completed" ? "news" : "error");
    const isLast = swaps.peek().every((one) => one.progress.peek()?.outcome);
    if (this.#asked && isLast) enterChain().catch(() => {}); // the user may prefer to stay
    this.#asked = null;
  }
}

/** Have the wallet sign for an offer, and store the swap. If this throws, nothing was sent. */
export async function begin(offer: Offer): Promise<void> {
  const owner = presentOwner();
  const { account, provider } = owner;
  const fail = (error: unknown) => failSigning(owner, error);
  await enterChain(owner); // wallets sign only for the chain that they are on
  if (await detectContract(owner)) throw new Error(t("crosschain.contract"));
  await requireLiveRules(api);
  await network.pins.requireNetwork(chainOf(offer)?.id ?? 0);
  await network.pins.requireTerms([tokenOf(offer.token)]);
  if (lacksKey.peek()) await enableTrading();
  const terms = termsOf(offer, account);
  const share = await KeyShare.derive(provider, network.idBytes, terms).catch(fail);
  const request = await share.request(provider, network.chainId, tokenOf(terms.token)).catch(fail);
  if (Date.now() + ANSWER_MS_MIN > terms.expiresMs) throw new Error(t("crosschain.late"));
  // The margin is left alone for as long as the wallet is open.
  const funding =
    terms.direction === "withdrawal" ? drawing(tokenOf(terms.token), offer.units) : [];
  await carryOutAll(funding, () => keep(share, { request, paying: "unsigned" }));
}

/** Continue a swap that another program has begun. This browser never pays for it. */
export async function adopt(lock: Lock): Promise<void> {
  const share = await KeyShare.derive(presentOwner().provider, network.idBytes, lock.terms);
  if (!share.isOf(lock)) throw new Error(t("crosschain.otherShare"));
  await keep(share, { request: "", paying: "unknown" });
}

async function keep(share: KeyShare, journal: Pick<StoredSwap, "request" | "paying">) {
  const { lockId: id, terms, scalar } = share;
  if (terms.trader !== presentOwner().account) throw new Error(t("crosschain.otherAccount"));
  const record = await updateSwap({ id, terms, scalar, ...journal });
  stored.value = [...stored.peek().filter((one) => one.id !== id), record];
  // The wallet is one of the endpoints that watch for the solver's payment.
  const need = journal.request && terms.direction === "withdrawal" ? "chain" : undefined;
  void swapOf(id)?.attend(need);
}

export function swapOf(id: string): Swap | undefined {
  return swaps.value.find(({ record }) => record.id === id);
}

function start(record: StoredSwap): void {
  const settings = chainOf(record.terms);
  if (!settings || swapOf(record.id)) return;
  const swap = new Swap(record, settings);
  swaps.value = [...swaps.value, swap];
  void swap.run();
}

effect(() => {
  const account = wallet.value && address.value;
  swaps.value = [];
  return stored.subscribe((records) =>
    untracked(() => records.filter(({ terms }) => terms.trader === account).forEach(start)),
  );
});
