// One owner at the contract of a proven state. Amounts are in the exchange's units.

import { sha256 } from "@noble/hashes/sha2.js";
import * as AbiEvent from "ox/AbiEvent";
import * as AbiFunction from "ox/AbiFunction";
import type { Hex } from "ox/Hex";
import { hex } from "../codec.ts";
import type { Token } from "../tokens.ts";
import { approve } from "../vault/approval.ts";
import { type Call, type Chain, ChainFault } from "../vault/chain.ts";
import { view } from "../vault/contracts.ts";
import { isCoin } from "../vault/vault.ts";
import { type StateLocation, stateDomain } from "./location.ts";

const SEARCHED_ACCOUNTS_MAX = 256; // an older one that is still unconfirmed is not found
const FIRST_VERSION_CONTRACTS = 7; // that its factory has created

const STATES = {
  open: AbiFunction.from("function open(uint256, uint256, uint256, uint256)"),
  deposit: AbiFunction.from("function deposit(uint256, uint256, address, uint256, uint256)"),
  states: AbiFunction.from(
    "function states(uint256) returns (uint256[4], uint256, uint256, uint256, bool)",
  ),
  owners: AbiFunction.from("function owners(uint256, uint256) returns (address)"),
  tokens: AbiFunction.from("function tokens(uint256) returns (uint256[])"),
  registry: AbiFunction.from("function REGISTRY() returns (address)"),
  verifier: AbiFunction.from("function VERIFIER() returns (address)"),
};
const REGISTERED = AbiFunction.from("function token(uint256) returns (address, uint256)");
const FACTORY = AbiFunction.from("function FACTORY() returns (address)");
const CREATED = AbiFunction.from("function hashes() returns (bytes32[])");
const FILES = AbiFunction.from("function FILES(uint256) returns (bytes32)");
const CEREMONY = AbiFunction.from("function CEREMONY() returns (uint256)");
const PAID = AbiEvent.from(
  "event Paid(uint256 indexed state, address indexed receiver, uint256 token, uint256 units)",
);

/** A token of the exchange, with its `number` in the state. */
export type StateToken = Token & { number: number };

export class StateContract {
  readonly chain: Chain;
  readonly address: Hex;
  readonly state: bigint;
  readonly domain: bigint;
  readonly #owner: Hex;

  constructor(chain: Chain, location: StateLocation, owner: string) {
    this.chain = chain;
    this.address = location.contract;
    this.state = location.state;
    this.domain = stateDomain(chain.id, location);
    this.#owner = owner as Hex;
  }

  /** The `fee` of an entry in the chain's coin, and how many `entries` there are. */
  async inbox(): Promise<{ fee: bigint; entries: number; isClosed: boolean }> {
    const found = await view(this.chain, this.address, STATES.states, this.state);
    const [, fee, , entries, isClosed] = found;
    return { fee, entries: Number(entries), isClosed };
  }

  /** The owner's newest account, if it was opened after so many `consumed` entries of the inbox. */
  async recentAccount(consumed: number): Promise<number | undefined> {
    const [, , accounts, entries] = await view(this.chain, this.address, STATES.states, this.state);
    const oldest = Number(accounts) - Math.min(Number(entries) - consumed, SEARCHED_ACCOUNTS_MAX);
    for (let account = accounts - 1n; account >= Math.max(1, oldest); account--) {
      const owner = await view(this.chain, this.address, STATES.owners, this.state, account);
      if (BigInt(owner) === BigInt(this.#owner)) return Number(account);
    }
    return undefined;
  }

  /** Whether the state has this contract and unit under the token's number. */
  async lists({ number, address, scale }: StateToken): Promise<boolean> {
    const id = (await view(this.chain, this.address, STATES.tokens, this.state))[number];
    if (id === undefined) return false;
    const registry = await view(this.chain, this.address, STATES.registry);
    const [contract, unit] = await view(this.chain, registry, REGISTERED, id);
    return contract.toLowerCase() === address && unit === BigInt(scale);
  }

  /** Whether the keys name a ceremony. Otherwise anybody can forge proofs. */
  async hasCeremony(): Promise<boolean> {
    return (await view(this.chain, await this.#verifier(), CEREMONY)) !== 0n;
  }

  /** Whether the contracts are of version 1, whose exits take a proof instead of a Merkle path. */
  async needsExitKey(): Promise<boolean> {
    const registry = await view(this.chain, this.address, STATES.registry);
    const factory = await view(this.chain, registry, FACTORY);
    return (await view(this.chain, factory, CREATED)).length === FIRST_VERSION_CONTRACTS;
  }

  /** Whether a file is the exit's proving key that the chain names. */
  async isExitKey(file: Uint8Array): Promise<boolean> {
    return hex(sha256(file)) === (await view(this.chain, await this.#verifier(), FILES, 0n));
  }

  /** Let the contract take exactly `units`. */
  async allow(token: Token, units: bigint): Promise<void> {
    const [owner, spender, value] = [this.#owner, this.address, units * BigInt(token.scale)];
    const wanted = { token: token.address as Hex, owner, spender, value };
    if (!isCoin(token)) await approve(this.chain, wanted);
    else if (!(await this.chain.acceptsCoin(owner, value))) throw new ChainFault("refuses_coin");
  }

  /** The call that opens an account with a key and a first deposit. */
  open(key: bigint, token: StateToken, units: bigint): Promise<Call> {
    const inputs = [this.state, key, BigInt(token.number), units] as const;
    return this.#paying(AbiFunction.encodeData(STATES.open, inputs), 2n, token, units);
  }

  /** The call that deposits to an account. It fails unless that is the owner's. */
  deposit(account: number, token: StateToken, units: bigint): Promise<Call> {
    const inputs = [this.state, BigInt(account), this.#owner, BigInt(token.number), units] as const;
    return this.#paying(AbiFunction.encodeData(STATES.deposit, inputs), 1n, token, units);
  }

  /** What the contract has paid to the owner in these blocks, both included. */
  async paidIn(from: bigint, to: bigint): Promise<{ token: bigint; units: bigint }[]> {
    const { topics } = AbiEvent.encode(PAID, { state: this.state, receiver: this.#owner });
    const logs = await this.chain.logs(this.address, topics, from, to);
    return logs.map((log) => AbiEvent.decode(PAID, log));
  }

  async #paying(data: Hex, entries: bigint, token: Token, units: bigint): Promise<Call> {
    const coin = isCoin(token) ? units * BigInt(token.scale) : 0n;
    return { to: this.address, data, value: entries * (await this.inbox()).fee + coin };
  }

  #verifier(): Promise<Hex> {
    return view(this.chain, this.address, STATES.verifier);
  }
}
