// One trading key of one account: actions are signed and sealed here, and nowhere else.
//
//   const trader = await Trader.connect(api, network, account, newSecret());
//   if (!(await trader.isAuthorized())) await trader.authorize(wallet);
//   const receipt = await trader.submit([place({ market: 0, side: "buy", price: 105, size: 5 })]);
//   const { state, rejections } = await trader.outcome(receipt.envelope);

import { type Action, addressBytes } from "./actions.ts";
import type { Api } from "./api.ts";
import { SCOPE } from "./authorization.ts";
import { checkActions, hasFence, listedIn, needSeal, onlyCancel } from "./checks.ts";
import { hex } from "./codec.ts";
import { Courier, inDoubt } from "./courier.ts";
import { publicKey, type Signer, sealEnvelope, signEnvelope } from "./envelope.ts";
import {
  type Call,
  type Intent,
  JOIN_MS,
  Joiner,
  ONLY_UNSEALED,
  ownStatus,
} from "./joining/joiner.ts";
import { Pipeline } from "./joining/pipeline.ts";
import type { Network } from "./network.ts";
import { Nonces } from "./nonces.ts";
import type { Part, Receipt } from "./receipts.ts";
import { isRefused, misbehaved, nullIfAbsent, Refused } from "./refused.ts";
import type { Granting } from "./trust/granting.ts";
import { believedHeight } from "./trust/heights.ts";
import { Sealer } from "./validators/sealing.ts";
import { Seals } from "./validators/seals.ts";
import { requireLiveRules } from "./versions.ts";
import type { AccountView, EnvelopeView, KeyView, Status } from "./views.ts";

/** A wallet, such as `window.ethereum`. */
export interface Eip1193 {
  request(call: { method: string; params?: unknown[] | object }): Promise<unknown>;
}

export interface Grant {
  /** A sum of `SCOPE`; 0 revokes the key. Unless told it trades and chats, and moves no money. */
  scope?: number;
  days?: number;
}

export interface Conduct {
  /** Whether orders and cancels that come while an envelope is under way share the next one. */
  join?: boolean;
  /** How long after that envelope the next one follows, unless it is full; 50 unless told. */
  joinMs?: number;
}

const LIFETIME_BLOCKS = 1_000; // an envelope is executed within so many, or never
const HEIGHT_AGE_MS_MAX = 10_000; // an older height is asked for again
const ATTEMPTS_MAX = 4; // envelopes that are signed for one `submit`
const [BAD_SEAL, EXPIRED, NONCE_USED, TOO_LONG] = ["E020", "E103", "E104", "E110"];

export class Trader {
  /** The owner's address, in small letters. */
  readonly account: string;
  /** The public trading key. */
  readonly key: Uint8Array;
  readonly signer: Signer;
  readonly #api: Api;
  readonly #network: Network;
  readonly #seals: Seals;
  readonly #sealer = new Sealer();
  readonly #courier: Courier;
  readonly #nonces: Nonces;
  #joiner: Joiner | null = null;

  private constructor(api: Api, network: Network, account: string, secret: Uint8Array) {
    this.account = account.toLowerCase();
    this.key = publicKey(secret);
    this.signer = { network: network.idBytes, account: addressBytes(account), secret };
    this.#api = api;
    this.#network = network;
    this.#seals = Seals.of(api, network);
    this.#courier = new Courier(api, network.idBytes);
    const name = `${network.id.slice(2, 18)}.${hex(this.key).slice(2, 18)}`;
    this.#nonces = new Nonces(name, network.records);
  }

  /** `secret` is the trading key: 32 random bytes, as from `newSecret`. */
  static async connect(
    api: Api,
    network: Network,
    account: string,
    secret: Uint8Array,
    { join = false, joinMs = JOIN_MS }: Conduct = {},
  ): Promise<Trader> {
    const trader = new Trader(api, network, account, secret);
    if (join) trader.#join(joinMs);
    await trader.listed().catch(() => null); // learns the nonce; if not, the first order does
    return trader;
  }

  #join(intervalMs: number): void {
    const sender = {
      send: (call: Call, intent: Intent) => this.#send(call, intent),
      needSeal: (actions: readonly Action[]) => needSeal(actions, this.#network),
    };
    this.#joiner = new Joiner(sender, intervalMs);
    this.#courier.pipeline = new Pipeline(this.#api);
  }

  /** The key as the account has it; null if it has not. */
  async listed(): Promise<KeyView | null> {
    const path = `/v1/accounts/${this.account}`;
    const view = await this.#api.get<AccountView>(path).catch(nullIfAbsent);
    const found = view?.keys.find(({ key }) => key === hex(this.key)) ?? null;
    const counted = found?.next_nonce ?? 0;
    if (!Number.isSafeInteger(counted)) throw misbehaved(this.#api.node, "a nonce that is none");
    this.#nonces.learn(counted);
    return found;
  }

  async isAuthorized(scope: number = SCOPE.trade): Promise<boolean> {
    const [key, status] = await Promise.all([this.listed(), this.#api.get<Status>("/v1/status")]);
    return key !== null && (key.scope & scope) === scope && key.expires_ms > status.time_ms;
  }

  /**
   * Have the owner's wallet sign for this key, and wait until the exchange has taken that.
   * A revocation is done only when the account's proof shows it; otherwise it throws E446.
   */
  async authorize(wallet: Eip1193, grant: Grant = {}): Promise<Receipt> {
    return (await this.rights()).authorize(wallet, grant);
  }

  /** The key's rights, as proofs show them. A page loads that code only if it needs it. */
  async rights(): Promise<Granting> {
    const { Granting } = await import("./trust/granting.ts");
    return new Granting(this.#api, this.#network, this.account, hex(this.key));
  }

  /**
   * Have `actions` taken in one envelope, at most once. `onSigned` hears its id and nonce before it
   * is sent, and those of each envelope that takes its place. `account` may name a subaccount.
   *
   * All envelopes for a call have one nonce, so only one of them can ever be executed. If a node
   * calls it used and none knows by which envelope, this throws E446; only cancels get a new one.
   * No refusal proves that nothing was executed. If what is thrown `isInDoubt`, ask for the
   * `outcome` of its `envelope` before you submit again.
   */
  async submit(
    actions: readonly Action[],
    onSigned: Call["onSigned"] = () => {},
    account = this.account,
  ): Promise<Receipt> {
    checkActions(actions, this.#network);
    const { pins } = this.#network;
    const open = pins.unconfirmed(actions.flatMap((action) => listedIn(action, this.#network)));
    if (open.length > 0) await pins.requireTerms(open);
    const call = { account: account.toLowerCase(), actions, onSigned };
    return this.#joiner ? this.#joiner.submit(call) : this.#send(call, {});
  }

  async #send({ account, actions, onSigned }: Call, intent: Intent): Promise<Receipt> {
    const signer = { ...this.signer, account: addressBytes(account) };
    const signed: string[] = [];
    let isOpen = false;
    for (;;) {
      intent.nonce ??= await this.#nonce(actions);
      const [group, height] = await Promise.all([
        isOpen ? null : this.#seals.group(),
        this.#height(signed.length ? 0 : HEIGHT_AGE_MS_MAX),
      ]);
      await requireLiveRules(this.#api);
      const fields = [signer, intent.nonce, height + LIFETIME_BLOCKS, actions] as const;
      const wire = group ? sealEnvelope(...fields, group, this.#sealer) : signEnvelope(...fields);
      const id = this.#courier.idOf(wire);
      signed.push(id);
      onSigned(id, intent.nonce);
      try {
        return await this.#courier.deliver(wire, signed.slice(0, -1));
      } catch (error) {
        if (error instanceof Refused) error.envelope = id;
        const isLast = signed.length >= ATTEMPTS_MAX;
        if (isRefused(error, BAD_SEAL)) this.#seals.forget(group);
        if (isRefused(error, BAD_SEAL, EXPIRED, TOO_LONG) && !isLast) continue;
        // An account that cannot pay for a seal still has to get out of its orders and positions.
        const mayOpen = !isOpen && !isLast && !needSeal(actions, this.#network);
        if (!isRefused(error, NONCE_USED, ...(mayOpen ? ONLY_UNSEALED : []))) throw error;
        const taken = (await this.#courier.appeal(wire)) ?? (await this.#survivor(signed));
        if (taken && taken.envelope !== id) onSigned(taken.envelope, intent.nonce);
        if (taken) return taken;
        if (error.code !== NONCE_USED) isOpen = true;
        else if ((await this.#mayChange(intent.nonce, actions)) && !isLast) delete intent.nonce;
        else throw inDoubt("E446", "a node calls its nonce used, so it may be executed", id);
      }
    }
  }

  /**
   * Wait until an envelope is executed or rejected. Throws E447 after 30 seconds, unless told.
   *
   * For a receipt or an error of `submit`, `rejections` are that call's; for an id, the envelope's.
   */
  async outcome(
    sent: string | { envelope: string; part?: Part },
    deadlineMs?: number,
  ): Promise<EnvelopeView> {
    if (typeof sent === "string") return this.#courier.outcome(sent, deadlineMs);
    const status = await this.#courier.outcome(sent.envelope, deadlineMs);
    return sent.part ? ownStatus(status, sent.part) : status;
  }

  async #height(ageMsMax: number): Promise<number> {
    return believedHeight(this.#api, this.#network, this.account, await this.#api.height(ageMsMax));
  }

  async #nonce(actions: readonly Action[]): Promise<number> {
    if (!this.#nonces.isKnown || hasFence(actions)) await this.listed();
    return hasFence(actions) ? this.#nonces.takeFence() : this.#nonces.take();
  }

  /** Catch up with whoever has `used` a nonce. Whether these actions may have another one. */
  async #mayChange(used: number, actions: readonly Action[]): Promise<boolean> {
    await this.listed().catch(() => null);
    this.#nonces.changeLane();
    return onlyCancel(actions) && (hasFence(actions) || !this.#nonces.isFenced(used));
  }

  async #survivor(ids: readonly string[]): Promise<Receipt | null> {
    const envelope = await this.#courier.survivor(ids);
    return envelope === null ? null : { envelope, signature: null };
  }
}
