// The other EVM chain of a swap, as the wallet and the listed endpoints show it. The wallet counts
// only while it is on that chain, and no endpoint is believed alone.

import { shake128 } from "@noble/hashes/sha3.js";
import * as AbiFunction from "ox/AbiFunction";
import { fromBytes, fromNumber, type Hex } from "ox/Hex";
import type { Eip1193 } from "../trader.ts";
import { Chain, ChainFault, numberIn } from "../vault/chain.ts";
import { TOKEN } from "../vault/contracts.ts";
import { readOnly } from "../vault/moves.ts";
import type { Lock } from "./locks.ts";
import type { Payment } from "./policy.ts";
import { jointAddress, type KeyShare } from "./shares.ts";

const ENDPOINTS_MAX = 3; // beside the wallet; further ones are not asked
const MARGIN_PERCENT = 125n; // of a sweep's gas price, and of its gas if it runs code
const DUST_PARTS = 1_000n; // so small a part of the payment is left if it comes after the sweep
const REPEATED = /already|known|nonce|underpriced/i;
const RESERVE_FACTOR = 4n; // wallets ask for more than the present fee
const PLAIN_GAS = 21_000n;
const TRANSFER = AbiFunction.from("function transfer(address, uint256)");
const DECIMALS = AbiFunction.from("function decimals()");
/** Asks a rollup of the OP Stack for the data fee of an incompressible transfer. */
const DATA_FEE = {
  to: "0x420000000000000000000000000000000000000f",
  data: AbiFunction.encodeData(AbiFunction.from("function getL1Fee(bytes)"), [
    fromBytes(shake128(new Uint8Array(), { dkLen: 192 })),
  ]),
};

/** A listed token, or with the `address` "" the coin. `token` is its counterpart's symbol. */
export interface ChainAsset {
  symbol: string;
  address: string;
  decimals: number;
  token: string;
}

/** Without `confirmations`, a payment is final when its block is `finalized`. */
export interface ChainSettings {
  name: string;
  id: number;
  endpoints: string[];
  currency: { name: string; symbol: string; decimals: number };
  assets: ChainAsset[];
  finality_s: number;
  confirmations: number | null;
  faucet: string;
}

/** The state of a joint address. It is "unused" if it has nothing, and has never sent anything. */
export type Sweep = "unused" | "lacks_gas" | "sent" | "swept" | "final";

export class TooFewEndpoints extends Error {}

export class OtherChain {
  readonly settings: ChainSettings;
  readonly #wallet: Chain;
  readonly #endpoints: Chain[];

  constructor(settings: ChainSettings, wallet: Eip1193) {
    const listed = [...new Set(settings.endpoints)].slice(0, ENDPOINTS_MAX).map(readOnly);
    this.settings = settings;
    this.#wallet = new Chain(wallet, settings.id);
    this.#endpoints = [this.#wallet, ...listed.map((one) => new Chain(one, settings.id))];
  }

  /** Bring the wallet to this chain. If it has to add the chain, it gets the last endpoint. */
  enter(): Promise<void> {
    const endpoints = this.settings.endpoints.slice(-1);
    return this.#wallet.enter({ ...this.settings, endpoints, explorer: null });
  }

  /** What an address has, by any endpoint. Throws if a token has other decimals than listed. */
  async held(holder: string, { address, decimals, symbol }: ChainAsset): Promise<bigint> {
    const call = { to: address, data: AbiFunction.encodeData(DECIMALS) };
    const found = address ? await this.#each((chain) => callNumber(chain, call), 1) : [];
    if (found.some((one) => Number(one) !== decimals)) {
      throw new RangeError(`${symbol} is listed with another address or decimals than it has`);
    }
    return least(await this.#each((chain) => balance(chain, holder, address), 1));
  }

  /** The coin that an address has, and what it should keep of that for a payment's gas. */
  async gasOf(holder: string): Promise<{ coin: bigint; reserve: bigint }> {
    const [found] = await this.#each(async (chain) => {
      const gas = PLAIN_GAS * numberIn(await chain.read("eth_gasPrice"));
      const reserve = RESERVE_FACTOR * (gas + (await callNumber(chain, DATA_FEE)));
      return { coin: await balance(chain, holder, ""), reserve };
    }, 1);
    return found;
  }

  /** Have the wallet pay the joint address. */
  async pay(lock: Lock): Promise<void> {
    const { trader, asset, payment } = lock.terms;
    await this.#wallet.send(trader as Hex, transfer(asset, jointAddress(lock), payment));
  }

  /** Have the wallet give the joint address twice the fee of a sweep; the rest comes back. */
  async addGas(lock: Lock): Promise<void> {
    const { fee } = await this.#cost(lock, lock.terms.asset);
    await this.#wallet.send(lock.terms.trader as Hex, transfer("", jointAddress(lock), 2n * fee));
  }

  /** The least that two or more endpoints see of a lock's payment. */
  async payment(lock: Lock): Promise<Payment> {
    const seen = await this.#each((chain) => this.#paymentAt(chain, lock), 2).catch(() => null);
    const order = ["missing", "short", "pending", "final"] as const;
    return order.find((one) => seen?.includes(one)) ?? "unknown";
  }

  /** Whether any endpoint sees at least half of a lock's payment. */
  async mayHavePayment(lock: Lock): Promise<boolean> {
    const { asset, payment } = lock.terms;
    const seen = await this.#each((chain) => balance(chain, jointAddress(lock), asset), 0);
    return seen.some((units) => 2n * units >= payment);
  }

  /** Send the next transfer from the joint address, or the same again: the token, then the coin. */
  async sweep(lock: Lock, share: KeyShare): Promise<Sweep> {
    const [joint, { asset, payment, address }] = [jointAddress(lock), lock.terms];
    const seen = await this.#each(async (chain) => {
      const count = async (block: string) =>
        numberIn(await chain.read("eth_getTransactionCount", joint, block));
      const block = fromNumber(await chain.blockNumber());
      const [nonce, coin] = [await count(block), await balance(chain, joint, "", block)];
      const held = asset ? await balance(chain, joint, asset, block) : 0n;
      const tokens = nonce > 0n && held * DUST_PARTS < payment ? 0n : held;
      const isFinal = nonce === (await count(await this.#finalBlock(chain)));
      return { nonce, coin, tokens, isFinal };
    }, 2);
    const [{ nonce, coin, tokens }] = seen;
    if (seen.some((one) => one.nonce !== nonce || one.coin !== coin || one.tokens !== tokens)) {
      return "sent"; // an endpoint that is behind must not make the address look empty
    }
    const moved = tokens ? asset : "";
    const cost = tokens || coin ? await this.#cost(lock, moved) : null;
    if (!cost || coin <= cost.fee) {
      if (tokens) return "lacks_gas";
      return nonce === 0n ? "unused" : seen.every((one) => one.isFinal) ? "final" : "swept";
    }
    const { gas, gasPrice, fee } = cost;
    const fields = { chainId: this.settings.id, nonce, gas, gasPrice };
    const call = transfer(moved, address, tokens || coin - fee);
    const raw = share.signJointly(lock, { ...fields, ...call });
    await this.#broadcast(raw);
    return "sent";
  }

  /** Throws if no endpoint takes a transaction, or has one with its nonce. */
  async #broadcast(raw: Hex): Promise<void> {
    const sent = this.#endpoints.map((chain) => chain.read("eth_sendRawTransaction", raw));
    await Promise.any(sent).catch(({ errors }: AggregateError) => {
      if (errors.some(({ detail }) => REPEATED.test(detail))) return;
      throw new Error(`${this.settings.name} does not take the sweep (${errors.at(-1).message})`);
    });
  }

  async #paymentAt(chain: Chain, lock: Lock): Promise<Payment> {
    const [joint, { asset, payment, gas, address }] = [jointAddress(lock), lock.terms];
    const isWhole = async (block: string) =>
      (await balance(chain, joint, "", block)) >= (asset ? gas : gas + payment) &&
      (await balance(chain, joint, asset, block)) >= payment;
    if (2n * (await balance(chain, joint, asset)) < payment) return "missing";
    if (!(await isWhole("latest"))) return "short";
    if (!(await isWhole(await this.#finalBlock(chain)))) return "pending";
    // This fails if the token is frozen, or the receiver refuses the coin.
    await estimate(chain, joint, transfer(asset, address, asset ? payment : 1n));
    return "final";
  }

  /** The cost of a sweep. One endpoint can at most double each of its parts. */
  async #cost(lock: Lock, asset: string) {
    const joint = jointAddress(lock);
    const bounded = async (ask: (chain: Chain) => Promise<bigint>) => {
      const answers = await this.#each(ask, 2);
      const most = answers.reduce((found, one) => (one - found > 0n ? one : found));
      return least([most, 2n * least(answers)]);
    };
    const [used, price, dataFee] = await Promise.all([
      bounded((chain) => estimate(chain, joint, transfer(asset, lock.terms.address, 1n))),
      bounded(async (chain) => numberIn(await chain.read("eth_gasPrice"))),
      bounded((chain) => callNumber(chain, DATA_FEE)),
    ]);
    const gas = used === PLAIN_GAS ? used : (used * MARGIN_PERCENT) / 100n;
    const gasPrice = (price * MARGIN_PERCENT) / 100n;
    return { gas, gasPrice, fee: gas * gasPrice + 2n * dataFee };
  }

  async #finalBlock(chain: Chain): Promise<string> {
    const { confirmations } = this.settings;
    if (confirmations === null) return "finalized";
    return fromNumber(Math.max(0, Number(await chain.blockNumber()) - confirmations));
  }

  /** The answers of the endpoints that are on this chain before and after they give them. */
  async #each<T>(ask: (chain: Chain) => Promise<T>, needed: number): Promise<[T, ...T[]]> {
    const results = await Promise.allSettled(
      this.#endpoints.map(async (chain) => {
        const answer = await ask(chain);
        if (!(await chain.isCurrent())) throw new ChainFault("other_chain");
        return answer;
      }),
    );
    const answers = results.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
    if (answers.length >= needed) return answers as [T, ...T[]];
    throw new TooFewEndpoints(`too few endpoints of ${this.settings.name} answer`);
  }
}

export function transfer(asset: string, to: string, units: bigint) {
  if (!asset) return { to: to as Hex, data: "0x" as Hex, value: units };
  const data = AbiFunction.encodeData(TRANSFER, [to as Hex, units]);
  return { to: asset as Hex, data, value: 0n };
}

async function estimate(chain: Chain, from: Hex, call: ReturnType<typeof transfer>) {
  const value = fromNumber(call.value);
  return numberIn(await chain.read("eth_estimateGas", { ...call, from, value }));
}

async function balance(chain: Chain, holder: string, asset: string, block = "latest") {
  if (!asset) return numberIn(await chain.read("eth_getBalance", holder, block));
  const data = AbiFunction.encodeData(TOKEN.balanceOf, [holder as Hex]);
  return callNumber(chain, { to: asset, data }, block);
}

/** A function's result; 0 if the block has no such contract. */
async function callNumber(chain: Chain, call: object, block = "latest"): Promise<bigint> {
  const answer = await chain.read("eth_call", call, block);
  return answer === "0x" ? 0n : numberIn(answer);
}

function least(values: readonly bigint[]): bigint {
  return values.reduce((found, one) => (one - found < 0n ? one : found));
}
