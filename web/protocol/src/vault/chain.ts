// One EVM chain as a wallet shows it. A wallet can be on another chain at any moment, be silent,
// or answer nonsense: each of these is a ChainFault.

import type { Hex } from "ox/Hex";
import type { Eip1193 } from "../index.ts";

const READ_MS_MAX = 20_000; // longer: "silent"
const PROMPT_MS_MAX = 600_000; // for what a person has to confirm
const ANSWER_CHARS_MAX = 16_384; // longer bytes are "nonsense"
const DETAIL_CHARS_MAX = 200; // a wallet's own words are cut here
const DELEGATION = /^0xef0100[0-9a-f]{40}$/i;

/** A "delegated" account has code (EIP-7702), and still signs with its key. A contract has none. */
export type AccountKind = "plain" | "delegated" | "contract";

export type ChainFaultKind =
  | "refused" // by the person at the wallet; nothing was signed or sent
  | "busy" // the wallet shows another request
  | "unknown_chain"
  | "other_chain"
  | "no_vault" // the wallet's chain has the right id, and no such contract
  | "ended" // the vault takes no deposits or requests any more
  | "refuses_coin" // the account's code would not take the chain's coin back
  | "unregistered" // the vault does not have a later token as the node describes it
  | "reverted"
  | "silent"
  | "nonsense"
  | "failed";

const KINDS_BY_CODE = new Map<unknown, ChainFaultKind>([
  [4001, "refused"],
  [-32002, "busy"],
  [4902, "unknown_chain"],
  [3, "reverted"],
]);

/** What went wrong at the wallet or on the chain. `detail` has the wallet's words, if any. */
export class ChainFault extends Error {
  readonly kind: ChainFaultKind;
  readonly detail: string;

  constructor(kind: ChainFaultKind, detail = "") {
    super(detail ? `${kind}: ${detail}` : kind);
    this.kind = kind;
    this.detail = detail;
  }

  /** The fault in whatever a wallet has thrown. */
  static of(thrown: unknown): ChainFault {
    if (thrown instanceof ChainFault) return thrown;
    // Wallets on phones wrap the error that has the code.
    const inner = field(field(field(thrown, "data"), "originalError"), "code");
    const kind = KINDS_BY_CODE.get(field(thrown, "code")) ?? KINDS_BY_CODE.get(inner) ?? "failed";
    const message = field(thrown, "message");
    return new ChainFault(
      kind,
      typeof message === "string" ? message.slice(0, DETAIL_CHARS_MAX) : "",
    );
  }
}

/** What a wallet needs to know of a chain that it has not seen before (EIP-3085). */
export interface ChainDescription {
  name: string;
  currency: { name: string; symbol: string; decimals: number };
  endpoints: readonly string[];
  explorer: string | null;
}

export interface Call {
  to: Hex;
  data: Hex;
  value?: bigint;
}

export interface Log {
  topics: Hex[];
  data: Hex;
  transaction: Hex;
  block: bigint;
}

export class Chain {
  readonly id: number;
  readonly #wallet: Eip1193;

  constructor(wallet: Eip1193, id: number) {
    this.#wallet = wallet;
    this.id = id;
  }

  async isCurrent(): Promise<boolean> {
    return Number(await this.#ask("eth_chainId", [], READ_MS_MAX)) === this.id;
  }

  /** Bring the wallet to this chain, and add the chain to it if need be. */
  async enter(description: ChainDescription | null): Promise<void> {
    if (await this.isCurrent()) return;
    const chainId = quantity(this.id);
    const change = () => this.#ask("wallet_switchEthereumChain", [{ chainId }], PROMPT_MS_MAX);
    try {
      await change();
    } catch (error) {
      if (ChainFault.of(error).kind !== "unknown_chain" || !description?.endpoints.length)
        throw error;
      const { name: chainName, currency: nativeCurrency, endpoints: rpcUrls } = description;
      const explorer = description.explorer ? { blockExplorerUrls: [description.explorer] } : {};
      const parameters = { chainId, chainName, nativeCurrency, rpcUrls, ...explorer };
      await this.#ask("wallet_addEthereumChain", [parameters], PROMPT_MS_MAX);
      if (!(await this.isCurrent())) await change();
    }
    await this.#check();
  }

  async blockNumber(): Promise<bigint> {
    return numberIn(await this.read("eth_blockNumber"));
  }

  /** The time of a block, in seconds since 1970. */
  async time(block?: bigint): Promise<bigint> {
    const name = block === undefined ? "latest" : quantity(block);
    return numberIn(field(await this.read("eth_getBlockByNumber", name, false), "timestamp"));
  }

  async balance(address: Hex): Promise<bigint> {
    return numberIn(await this.read("eth_getBalance", address, "latest"));
  }

  async kindOf(address: Hex): Promise<AccountKind> {
    const code = await this.read("eth_getCode", address, "latest");
    if (typeof code !== "string" || !code.startsWith("0x")) throw new ChainFault("nonsense");
    if (code === "0x") return "plain";
    return DELEGATION.test(code) ? "delegated" : "contract";
  }

  /** Whether an account that has so much of the chain's coin would accept it as a payment. */
  async acceptsCoin(address: Hex, value: bigint): Promise<boolean> {
    if ((await this.kindOf(address)) === "plain") return true;
    const payment = { from: address, to: address, value: quantity(value) };
    try {
      await this.read("eth_call", payment, "latest");
      return true;
    } catch (error) {
      const { kind, detail } = ChainFault.of(error);
      if (kind === "reverted" || /revert/i.test(detail)) return false;
      throw error;
    }
  }

  async call({ to, data }: Call): Promise<Hex> {
    return bytesIn(await this.read("eth_call", { to, data }, "latest"));
  }

  /** What the gas of a transaction would cost now, in the smallest unit of the chain's coin. */
  async gasCost(from: Hex, { to, data, value = 0n }: Call): Promise<bigint> {
    const [gas, price] = await Promise.all([
      this.read("eth_estimateGas", { from, to, data, value: quantity(value) }),
      this.read("eth_gasPrice"),
    ]);
    return numberIn(gas) * numberIn(price);
  }

  async logs(address: Hex, topics: readonly unknown[], from: bigint, to: bigint): Promise<Log[]> {
    const filter = { address, topics, fromBlock: quantity(from), toBlock: quantity(to) };
    return listIn(await this.read("eth_getLogs", filter)).map(logIn);
  }

  /** How a transaction has ended, and what `contract` logged; null while it is in no block. */
  async receipt(
    transaction: string,
    contract?: Hex,
  ): Promise<{ isSuccess: boolean; logs: Log[] } | null> {
    const found = await this.read("eth_getTransactionReceipt", transaction);
    if (found === null) return null;
    const isWanted = (log: unknown) => bytesIn(field(log, "address")) === contract?.toLowerCase();
    const logs = listIn(field(found, "logs")).filter(isWanted).map(logIn);
    return { isSuccess: numberIn(field(found, "status")) === 1n, logs };
  }

  /** Have the wallet estimate the gas of a transaction, and send it; its hash. A contract's wallet
   * may answer with a hash of its own, which no block will have. */
  async send(from: Hex, { to, data, value = 0n }: Call): Promise<Hex> {
    await this.#check();
    // With the chain's id, a wallet that has changed its chain since the check refuses.
    const call = { from, to, data, value: quantity(value), chainId: quantity(this.id) };
    return bytesIn(await this.#ask("eth_sendTransaction", [call], PROMPT_MS_MAX));
  }

  /** Have the wallet sign typed data (EIP-712), given as JSON. */
  async sign(signer: Hex, typed: string): Promise<Hex> {
    await this.#check();
    return bytesIn(await this.#ask("eth_signTypedData_v4", [signer, typed], PROMPT_MS_MAX));
  }

  async #check(): Promise<void> {
    if (!(await this.isCurrent())) throw new ChainFault("other_chain");
  }

  /** The unchecked answer to a request that opens no pop-up. */
  async read(method: string, ...params: unknown[]): Promise<unknown> {
    await this.#check();
    return this.#ask(method, params, READ_MS_MAX);
  }

  async #ask(method: string, params: unknown[], deadlineMs: number): Promise<unknown> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const silence = new Promise((_, reject) => {
      timer = setTimeout(() => reject(new ChainFault("silent")), deadlineMs);
    });
    try {
      return await Promise.race([this.#wallet.request({ method, params }), silence]);
    } catch (error) {
      throw ChainFault.of(error);
    } finally {
      clearTimeout(timer);
    }
  }
}

function quantity(value: number | bigint): Hex {
  return `0x${value.toString(16)}`;
}

function field(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

function bytesIn(value: unknown): Hex {
  if (
    typeof value !== "string" ||
    value.length > ANSWER_CHARS_MAX ||
    !/^0x[0-9a-f]*$/i.test(value)
  ) {
    throw new ChainFault("nonsense");
  }
  return value.toLowerCase() as Hex;
}

export function numberIn(value: unknown): bigint {
  const digits = bytesIn(value);
  if (digits === "0x") throw new ChainFault("nonsense");
  return BigInt(digits);
}

function listIn(value: unknown): unknown[] {
  if (!Array.isArray(value)) throw new ChainFault("nonsense");
  return value;
}

function logIn(value: unknown): Log {
  return {
    topics: listIn(field(value, "topics")).map(bytesIn),
    data: bytesIn(field(value, "data")),
    transaction: bytesIn(field(value, "transactionHash")),
    block: numberIn(field(value, "blockNumber")),
  };
}
