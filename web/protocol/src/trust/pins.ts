// What the trader has confirmed, because no node can prove it: which network is meant, the terms of
// later markets and tokens, and whom a name stood for when it was paid.
//
//   network.pins.ask = async (question) => { ... };      // a program without a person leaves it
//   network.pins.confirm(network.market("LINK-USD"));

import { DEVELOPMENT_CHAINS, type Market } from "../markets.ts";
import type { Network } from "../network.ts";
import { Refused } from "../refused.ts";
import type { Token } from "../tokens.ts";
import type { Records } from "./records.ts";

/** Anything else that an action names by a number, such as an outcome market. */
export interface TermSheet {
  /** What it is stored as, such as `outcome:7`. */
  symbol: string;
  /** For people, like the names of the `figures`. Only their values are stored. */
  title: string;
  figures: Record<string, string>;
  isFounding: false;
}

export type Listed = Market | Token | TermSheet;
/** What names the network that is meant; or markets and tokens whose terms are to be confirmed. */
export type Question = "id" | "idOrVault" | readonly Listed[];
type Naming = "id" | "vault";

const NETWORKS = "networks";
const [UNNAMED, OTHER_NETWORK, UNCONFIRMED, CHANGED] = ["E575", "E576", "E555", "E556"];

export class Pins {
  /** Puts a question to the trader, and ends when that has answered by `name` or `confirm`, or not. */
  ask: (question: Question) => Promise<void> = async () => {};
  readonly #network: string;
  readonly #chainId: number;
  readonly #records: Records;

  constructor({ id, chainId, records }: Pick<Network, "id" | "chainId" | "records">) {
    this.#network = id;
    this.#chainId = chainId;
    this.#records = records;
  }

  /** Whether the trader has named other networks, and never this one. */
  get isOtherNetwork(): boolean {
    return Object.keys(this.#named()).length > 0 && !this.#named()[this.#network];
  }

  /**
   * Pin this network by an id that the trader has from another source than its nodes, or that the
   * trader's vault has proven. Throws E576 if it is another one.
   */
  name(id: string, by: Naming = "id"): void {
    if (`0x${id.toLowerCase().replace(/^0x/, "")}` !== this.#network) {
      const next = "check what you have entered, or use a node of the network that you mean";
      throw new Refused(OTHER_NETWORK, "your node belongs to another network", next);
    }
    this.#records.put(NETWORKS, { ...this.#named(), [this.#network]: by });
  }

  /**
   * Whether money on that chain may be sent into this network. A wallet sends only on the chain
   * that it is on, so no genesis can make real money pass for play money. A vault counts only for
   * its own chain, whose endpoint the wallet may have from a node.
   */
  mayPayOn(chainId: number): boolean {
    const by = this.#named()[this.#network];
    const isNamed = by === "id" || (by === "vault" && chainId === this.#chainId);
    return isNamed || DEVELOPMENT_CHAINS.includes(chainId);
  }

  /** Throws E575 unless `mayPayOn` holds, or does once the trader was asked. */
  async requireNetwork(chainId: number): Promise<void> {
    if (!this.mayPayOn(chainId)) await this.ask(chainId === this.#chainId ? "idOrVault" : "id");
    if (this.mayPayOn(chainId)) return;
    const message = "nothing was signed, because only a node says which network this is";
    throw new Refused(UNNAMED, message, "name it by the id that its founders have published");
  }

  /** Those whose terms are only a node's word. Throws E556 if it differs from a confirmed one. */
  unconfirmed(all: readonly Listed[]): Listed[] {
    const later = new Set(all.flatMap(withTokens).filter(({ isFounding }) => !isFounding));
    return [...later].filter((listed) => {
      const confirmed = this.#records.get<Record<string, string>>(this.#termsName, {});
      const found = namesOf(listed).flatMap((name) => confirmed[name] ?? []);
      if (found.every((terms) => terms === termsOf(listed))) return found.length === 0;
      const message = `your node names other terms for ${listed.symbol} than you have confirmed`;
      throw new Refused(CHANGED, message, "use another node");
    });
  }

  /** Store the terms of a later market or token, which never change. Throws E556. */
  confirm(listed: Listed): void {
    const confirmed = this.#records.get<Record<string, string>>(this.#termsName, {});
    for (const one of this.unconfirmed([listed])) {
      for (const name of namesOf(one)) confirmed[name] = termsOf(one);
    }
    this.#records.put(this.#termsName, confirmed);
  }

  /** Throws E555 unless the trader has confirmed the later ones, or does so now; or E556. */
  async requireTerms(all: readonly Listed[]): Promise<void> {
    const open = this.unconfirmed(all);
    if (open.length > 0) await this.ask(open);
    const [first] = this.unconfirmed(open);
    if (!first) return;
    const message = `nothing was signed, because only a node vouches for ${first.symbol}`;
    throw new Refused(
      UNCONFIRMED,
      message,
      "compare its terms with another source, and confirm them",
    );
  }

  /** The address that had a name when the trader last paid it; empty if it never did. */
  paidAs(name: string): string {
    return this.#records.get(`paid.${this.#network}.${name}`, "");
  }

  notePaid(name: string, address: string): void {
    this.#records.put(`paid.${this.#network}.${name}`, address);
  }

  #named(): Record<string, Naming> {
    return this.#records.get(NETWORKS, {});
  }

  get #termsName(): string {
    return `terms.${this.#network}`;
  }
}

/** A market's steps are in the units of its tokens. */
function withTokens(listed: Listed): Listed[] {
  return "kind" in listed && listed.kind === "spot"
    ? [listed, listed.base, listed.quote]
    : [listed];
}

/** Neither its number nor its symbol may ever stand for anything else. */
function namesOf(listed: Listed): string[] {
  if ("figures" in listed) return [listed.symbol];
  const kind = "kind" in listed ? "market" : "token";
  return [`${kind} #${listed.id}`, `${kind} ${listed.symbol}`];
}

function termsOf(listed: Listed): string {
  if ("figures" in listed) return JSON.stringify(Object.values(listed.figures));
  const terms =
    "kind" in listed
      ? [listed.base.symbol, listed.quote.symbol, listed.grid.sizeStep, listed.grid.priceStep]
      : [listed.decimals, listed.address, listed.scale];
  return [listed.id, listed.symbol, ...terms].join(" ");
}
