// One owner at the vault. Amounts are in the exchange's units; the network has their scales.

import * as AbiEvent from "ox/AbiEvent";
import * as AbiFunction from "ox/AbiFunction";
import { type Hex, padLeft } from "ox/Hex";
import { hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import type { Api, ClaimView, Network, RootPartsView, Token } from "../index.ts";
import { Refused } from "../refused.ts";
import { allowance, approve } from "./approval.ts";
import { type Chain, ChainFault, type Log } from "./chain.ts";
import { ENTRY, TOKEN, VAULT, view } from "./contracts.ts";
import { type Permit, signPermit } from "./permit.ts";

const COIN = `0x${"00".repeat(20)}`; // stands for the chain's own coin
const DEPOSIT_KIND = 0n;
const ACT_KIND = 4n;
const GAS_RESERVE_FACTOR = 3n; // wallets add to the estimate, and to the price

/** How the vault gets leave to take tokens; "approving" is while the approval waits for a block. */
export type Leave = "permit" | "approval" | "approving";

/** A deposit in the vault's inbox. The exchange credits entries in the order of their numbers. */
export interface Deposited {
  entry: number;
  token: number;
  units: bigint;
  transaction: string;
}

/** Actions in the vault's inbox. Nodes tell their outcome as that of this `envelope`. */
export interface Requested {
  actions: string;
  envelope: string;
  transaction: string;
}

export class Vault {
  readonly chain: Chain;
  readonly #network: Network;
  readonly #address: Hex;
  readonly #owner: Hex;

  constructor(chain: Chain, network: Network, owner: string) {
    this.chain = chain;
    this.#network = network;
    this.#address = network.vault as Hex;
    this.#owner = owner as Hex;
  }

  /** What the owner has of a token on the chain, rounded down. */
  async held(token: Token): Promise<bigint> {
    const amount = isCoin(token)
      ? await this.chain.balance(this.#owner)
      : await view(this.chain, token.address as Hex, TOKEN.balanceOf, this.#owner);
    return amount / this.#scale(token);
  }

  /** What the owner has to keep of a token for the gas of its deposit, rounded up. */
  async gasReserve(token: Token): Promise<bigint> {
    if (!isCoin(token) || (await this.isOwnerContract())) return 0n;
    const data = AbiFunction.encodeData(VAULT.deposit, [BigInt(token.id), 1n, this.#owner]);
    const scale = this.#scale(token);
    const cost = await this.chain.gasCost(this.#owner, { to: this.#address, data, value: scale });
    return (GAS_RESERVE_FACTOR * cost) / scale + 1n;
  }

  async hasGas(): Promise<boolean> {
    return (await this.chain.balance(this.#owner)) > 0n;
  }

  /** Whether the owner is a contract, such as a Safe. It has no key, so it has to `act`. */
  async isOwnerContract(): Promise<boolean> {
    return (await this.chain.kindOf(this.#owner)) === "contract";
  }

  /** For how long a rollup block can be disputed, and pays nothing. */
  async windowMs(): Promise<number> {
    return 1_000 * Number(await view(this.chain, this.#address, VAULT.window));
  }

  /**
   * Pin the network by a vault that the trader has named. A thief's genesis could name that vault
   * too, but the vault's state root is a hash over the true network's id. Throws E577.
   */
  async nameNetwork(api: Api, vault: string): Promise<void> {
    const { id, idBytes, pins } = this.#network;
    const refuse = (message: string) =>
      new Refused("E577", message, "enter the network's id, or use another node");
    if (vault.toLowerCase() !== this.#address) throw refuse("your node names another vault");
    const [number, , root] = await view(this.chain, this.#address, VAULT.lastRollup);
    if (!number) throw refuse("this vault has no rollup block yet that shows its network");
    const told = await api.get<RootPartsView>(`/v1/rollups/${number}/root-parts`);
    const parts = [told.accounts_root, told.history, told.counters].map(unhex);
    if (hex(digest("outcry/state/1", idBytes, ...parts)) !== root) {
      throw refuse("your node does not prove that this vault belongs to its network");
    }
    pins.name(id, "vault");
  }

  /** Let the vault take exactly `units`: by a permit that goes with the deposit, if the token knows
   * permits, and by an approval otherwise. `onLeave` hears what the wallet is about to be asked. */
  async allow(
    token: Token,
    units: bigint,
    onLeave: (leave: Leave) => void = () => {},
  ): Promise<Permit | null> {
    await this.#checkOpen();
    if (!this.#network.genesis.contracts[token.id]) await this.#checkRegistered(token);
    await this.#checkConfirmed(token);
    const [owner, spender, value] = [this.#owner, this.#address, units * this.#scale(token)];
    if (isCoin(token)) {
      if (await this.chain.acceptsCoin(owner, value)) return null;
      throw new ChainFault("refuses_coin");
    }
    const wanted = { token: token.address as Hex, owner, spender, value };
    if ((await allowance(this.chain, wanted)) >= value) return null;
    const permit = await signPermit(this.chain, wanted, () => onLeave("permit"));
    if (!permit) await approve(this.chain, wanted, onLeave);
    return permit;
  }

  /** Send a deposit for the owner's account, after `allow`; the hash of its transaction. */
  async deposit(token: Token, units: bigint, permit: Permit | null): Promise<string> {
    await this.#checkConfirmed(token);
    const what = [BigInt(token.id), units, this.#owner] as const;
    const data = permit
      ? AbiFunction.encodeData(VAULT.depositWithPermit, [...what, ...permit])
      : AbiFunction.encodeData(VAULT.deposit, what);
    const value = isCoin(token) ? units * this.#scale(token) : 0n;
    return this.chain.send(this.#owner, { to: this.#address, data, value });
  }

  /** The deposit that a transaction made; null while it is in no block. */
  depositBy(transaction: string): Promise<Deposited | null> {
    return this.#entryBy(transaction, depositIn);
  }

  /** The deposits for the owner's account in these blocks, both included. */
  async depositsIn(from: bigint, to: bigint): Promise<Deposited[]> {
    return (await this.#entriesIn(from, to)).flatMap(depositIn);
  }

  /** Have the exchange take actions for the owner, given as `hex(encode(actions))`; the hash of the
   * transaction. It needs no signature that validators can check. */
  async act(actions: string): Promise<string> {
    await this.#checkOpen();
    const data = AbiFunction.encodeData(VAULT.act, [actions as Hex]);
    return this.chain.send(this.#owner, { to: this.#address, data });
  }

  /** The request for these actions that a transaction made; null while it is in no block. */
  requestBy(transaction: string, actions: string): Promise<Requested | null> {
    const read = (log: Log) => requestIn(log).filter((one) => one.actions === actions);
    return this.#entryBy(transaction, read);
  }

  /** The owner's requests by `act` in these blocks, both included. */
  async requestsIn(from: bigint, to: bigint): Promise<Requested[]> {
    return (await this.#entriesIn(from, to)).flatMap(requestIn);
  }

  /** Have the vault pay a withdrawal to the owner. The vault checks all that the node has said. */
  claim({ rollup, index, token, units, fee, proof }: ClaimView): Promise<string> {
    const place = [BigInt(rollup), BigInt(index)] as const;
    const payment = [this.#owner, BigInt(token), BigInt(units), BigInt(fee)] as const;
    const data = AbiFunction.encodeData(VAULT.claim, [...place, ...payment, proof as Hex[]]);
    return this.chain.send(this.#owner, { to: this.#address, data });
  }

  isClaimed(rollup: number, index: number): Promise<boolean> {
    return view(this.chain, this.#address, VAULT.isClaimed, BigInt(rollup), BigInt(index));
  }

  async #checkOpen(): Promise<void> {
    if (await view(this.chain, this.#address, VAULT.stopped)) throw new ChainFault("ended");
  }

  async #checkConfirmed(token: Token): Promise<void> {
    await this.#network.pins.requireNetwork(this.chain.id);
    await this.#network.pins.requireTerms([token]);
  }

  /** With a false id or scale, a node could have you deposit another token, or more. */
  async #checkRegistered(token: Token): Promise<void> {
    const reading = view(this.chain, this.#address, VAULT.token, BigInt(token.id));
    const [contract, scale] = await reading.catch((error) => {
      throw ChainFault.of(error).kind === "reverted" ? new ChainFault("unregistered") : error;
    });
    const isSame = contract.toLowerCase() === token.address && scale === this.#scale(token);
    if (!isSame) throw new ChainFault("unregistered");
  }

  /** One transaction can have the entries of several owners, if a bundler sends it (ERC-4337). */
  async #entryBy<T>(transaction: string, read: (log: Log) => T[]): Promise<T | null> {
    const receipt = await this.chain.receipt(transaction, this.#address);
    if (!receipt) return null;
    const owner = padLeft(this.#owner).toLowerCase();
    const [found] = receipt.logs.filter(({ topics }) => topics[2] === owner).flatMap(read);
    if (!receipt.isSuccess || !found) throw new ChainFault("reverted");
    return found;
  }

  #entriesIn(from: bigint, to: bigint): Promise<Log[]> {
    const { topics } = AbiEvent.encode(ENTRY, { account: this.#owner });
    return this.chain.logs(this.#address, topics, from, to);
  }

  #scale(token: Token): bigint {
    const known = this.#network.genesis.contracts[token.id] ?? this.#network.token(token.id);
    if (!known) throw new RangeError(`the network has no token ${token.id}`);
    return BigInt(known.scale);
  }
}

/** Whether it is the chain's own coin. */
export function isCoin(token: Token): boolean {
  return token.address === COIN;
}

function requestIn({ topics, data, transaction }: Log): Requested[] {
  if (topics[0] !== AbiEvent.getSelector(ENTRY)) return [];
  const { kind, actions, accumulator } = AbiEvent.decode(ENTRY, { topics, data });
  return kind === ACT_KIND ? [{ actions, envelope: accumulator, transaction }] : [];
}

function depositIn({ topics, data, transaction }: Log): Deposited[] {
  if (topics[0] !== AbiEvent.getSelector(ENTRY)) return [];
  const { index, kind, token, units } = AbiEvent.decode(ENTRY, { topics, data });
  if (kind !== DEPOSIT_KIND) return [];
  return [{ entry: Number(index), token: Number(token), units, transaction }];
}
