// A network: its id, and the vault, tokens and markets of the genesis whose hash that id is.

import type { Api } from "./api.ts";
import { unhex } from "./codec.ts";
import type { Founding, Genesis } from "./genesis.ts";
import {
  DEVELOPMENT_CHAINS,
  listedPerpetuals,
  type Market,
  perpetualMarkets,
  spotMarkets,
} from "./markets.ts";
import { misbehaved } from "./refused.ts";
import { type Token, tokensOf } from "./tokens.ts";
import { Pins } from "./trust/pins.ts";
import { Records, type Shared } from "./trust/records.ts";
import type { Markets, Perpetuals } from "./views.ts";

export type { Market, Token };

/** How far ahead of this machine's clock a node's block time is believed. */
const AHEAD_MS_MAX = { real: 3_600_000, development: 86_400_000 };

export class Network {
  /** In hex, and as the 32 bytes that every hash begins with. */
  readonly id: string;
  readonly idBytes: Uint8Array;
  readonly chainId: number;
  readonly vault: string;
  readonly genesis: Genesis;
  readonly tokens: Token[];
  /** Spot and perpetual ones, by id. */
  readonly markets: Market[];
  /** Like fees and margins, it is brought up to date by `refreshParameters`. */
  epochMs: number;
  readonly records: Records;
  readonly pins: Pins;

  constructor(
    { id, genesis }: Founding,
    spot: Pick<Markets, "markets"> & Partial<Markets>,
    perpetual: Pick<Perpetuals, "markets">,
    storage?: Shared,
  ) {
    this.records = new Records(storage);
    this.id = id;
    this.idBytes = unhex(id);
    this.chainId = genesis.exchange.chain_id;
    this.pins = new Pins(this);
    this.vault = genesis.vault;
    this.genesis = genesis;
    this.epochMs = genesis.epoch_ms;
    this.tokens = tokensOf(genesis, spot.later_tokens);
    // Of two with one id or name, the one that the genesis vouches for stays.
    const all = [
      ...spotMarkets(genesis, this.tokens, spot.markets),
      ...perpetualMarkets(genesis, perpetual.markets),
      ...listedPerpetuals(genesis, perpetual.markets),
    ].sort((one, other) => Number(other.isFounding) - Number(one.isFounding));
    const isFirst = (market: Market) =>
      market === all.find(({ id, symbol }) => id === market.id || symbol === market.symbol);
    this.markets = all.filter(isFirst).sort((one, other) => one.id - other.id);
  }

  /**
   * Without `expectedId` it is the network of the first node that answers, and takes no deposit of
   * real money. `storage` keeps what is confirmed and proven; in a browser it is `localStorage` unless told.
   */
  static async open(api: Api, expectedId?: string, storage?: Shared): Promise<Network> {
    const [founding, spot, perpetual] = await Promise.all([
      api.founding(expectedId),
      api.get<Markets>("/v1/markets"),
      api.get<Perpetuals>("/v1/perpetuals"),
    ]);
    try {
      const network = new Network(founding, spot, perpetual, storage);
      if (expectedId) network.pins.name(expectedId);
      return network;
    } catch (error) {
      throw misbehaved(api.node, `markets that cannot be used (${(error as Error).message})`);
    }
  }

  /** Whether its money is play money. The chain's id is part of the network's, and of all that a
   * wallet signs: a node that names another one speaks of another network. */
  get isDevelopment(): boolean {
    return DEVELOPMENT_CHAINS.includes(this.chainId);
  }

  get hasPerpetuals(): boolean {
    return this.markets.some(({ kind }) => kind === "perpetual");
  }

  /** The block time from which to count an expiry: no node is to lengthen a signature's life. */
  boundedTime(toldMs: number): number {
    const aheadMs = AHEAD_MS_MAX[this.isDevelopment ? "development" : "real"];
    return Math.min(toldMs, Date.now() + aheadMs);
  }

  market(symbolOrId: string | number): Market | undefined {
    return named(this.markets, symbolOrId);
  }

  token(idOrSymbol: string | number): Token | undefined {
    return named(this.tokens, idOrSymbol);
  }
}

function named<T extends Token | Market>(all: readonly T[], name: string | number): T | undefined {
  const wanted = typeof name === "string" ? name.toUpperCase() : name;
  return all.find(({ id, symbol }) => id === wanted || symbol === wanted);
}
