// Asking a network: of several nodes one answers, until it fails, hangs or falls behind.
//
// The first genesis that is seen, or an id that was named before, decides which network it is.
// A node is asked nothing else before its genesis has the same hash.

import { Endpoint, nodeAddress, type Query, type Request } from "./endpoint.ts";
import type { Founding } from "./genesis.ts";
import {
  isRefused,
  MISBEHAVED,
  misbehaved,
  OTHER_NETWORK,
  Refused,
  UNREACHABLE,
} from "./refused.ts";
import type { Health, Status } from "./views.ts";
import { jittered, pause } from "./waiting.ts";

export { Refused };

const NODES_MAX = 16; // further ones are not added
export const IMPATIENT_MS = 4_000; // for an answer, while another node could give it
const PATIENT_MS = 15_000; // for that of the last node
const BUSY_MS_MAX = 10_000; // for so long a busy node is sent the same again
const BUSY_PAUSE_MS = 1_000; // in between, unless it says how long
const BEHIND_MS_MAX = 10_000; // a node whose newest block is so much older than another's is left
const REVIEW_MS = 3_000; // a node's health is asked for no more often
const TOO_MANY = 429;
/** After these a request may have been carried out. */
export const DOUBTFUL = [UNREACHABLE, MISBEHAVED, "E490", "E491", "E496"];

export class Api {
  readonly #added: Endpoint[] = [];
  #preferred: Endpoint[] = [];
  #current: Endpoint;
  #network: string | null = null;
  readonly #listeners = new Set<(node: string) => void>();
  #height = 0;
  #protocolVersion = 0;
  #heightAt = Number.NEGATIVE_INFINITY;
  #reviewAt = 0;

  constructor(urls: readonly string[]) {
    this.add(urls);
    const [first] = this.#added;
    if (!first) throw new Refused(UNREACHABLE, "no node is named", "name one as http://host:port");
    this.#current = first;
  }

  /** The node that answers at present. */
  get node(): string {
    return this.#current.url;
  }

  get nodes(): readonly string[] {
    return this.#added.map(({ url }) => url);
  }

  /** Nodes to go on with. What is no address of HTTP is left out. */
  add(urls: readonly string[]): void {
    for (const url of urls.map(nodeAddress)) {
      if (url === null || this.nodes.includes(url) || this.#added.length >= NODES_MAX) continue;
      const endpoint = new Endpoint(url);
      this.#added.push(endpoint);
      this.#preferred.push(endpoint);
    }
  }

  /** Hear when another node answers. Returns how to stop. */
  onSwitch(hear: (node: string) => void): () => void {
    this.#listeners.add(hear);
    return () => this.#listeners.delete(hear);
  }

  /** `waitMs` is how long a sound node may wait for something before it answers. */
  get<T>(path: string, query?: Query, waitMs = 0): Promise<T> {
    return this.#patiently({ path, query }, waitMs);
  }

  /** Several nodes may get `body`, so it has to be something that is carried out once. */
  post<T>(path: string, body: unknown): Promise<T> {
    return this.#patiently({ path, body });
  }

  bytes(path: string, query?: Query, waitMs = 0): Promise<Uint8Array> {
    return this.#patiently({ path, query, isRaw: true }, waitMs);
  }

  /** Ask this one of `nodes`, and no other. */
  async ask<T>(node: string, request: Request): Promise<T> {
    const endpoint = this.#added.find(({ url }) => url === node);
    if (!endpoint) throw new RangeError(`${node} was not added`);
    try {
      await this.#check(endpoint, IMPATIENT_MS);
      return await endpoint.ask(request, IMPATIENT_MS);
    } catch (error) {
      if (isNodesFault(error)) endpoint.forget();
      throw error;
    }
  }

  /** The network's genesis. With `expectedId`, nodes of all other networks are refused: E444. */
  founding(expectedId?: string): Promise<Founding> {
    if (expectedId) this.#network = `0x${expectedId.toLowerCase().replace(/^0x/, "")}`;
    return this.#anyNode((endpoint, deadlineMs) => endpoint.founding(deadlineMs));
  }

  /** The first node that is of this network, for a stream. */
  reach(): Promise<Endpoint> {
    return this.#anyNode(async (endpoint) => endpoint);
  }

  /** Ask the other nodes first from now on. */
  demote(node: string): void {
    const endpoint = this.#added.find(({ url }) => url === node);
    if (!endpoint) return;
    this.#preferred = [...this.#preferred.filter((other) => other !== endpoint), endpoint];
    endpoint.forget();
  }

  /** The newest height, as it was heard at most `ageMsMax` ago. */
  async height(ageMsMax: number): Promise<number> {
    if (Date.now() - this.#heightAt < ageMsMax) return this.#height;
    const status = await this.get<Status>("/v1/status");
    const { height } = status;
    if (!Number.isSafeInteger(height)) throw misbehaved(this.node, "a height that is none");
    this.heard(height);
    this.heardStatus(status);
    return height;
  }

  /** The highest version of the protocol that a node has reported; 0 before the first. */
  get protocolVersion(): number {
    return this.#protocolVersion;
  }

  /** Take note of the version of the protocol in a node's status. */
  heardStatus({ protocol }: Status): void {
    this.#protocolVersion = Math.max(this.#protocolVersion, Number(protocol?.version) || 1);
  }

  /** Take note of a height that a node has named. */
  heard(height: unknown): void {
    if (typeof height !== "number" || !Number.isSafeInteger(height) || height < 0) return;
    this.#height = height;
    this.#heightAt = Date.now();
  }

  /**
   * Leave the present node if it is unwell or far behind, and another one is not.
   *
   * The others are asked only if its newest block is old by our own clock: otherwise a node could
   * draw everybody to itself by naming a time in the future.
   */
  async review(): Promise<void> {
    if (Date.now() < this.#reviewAt) return;
    this.#reviewAt = Date.now() + REVIEW_MS;
    const present = this.#current;
    const own = await this.#health(present);
    this.heard(own?.height);
    if (own && Date.now() - own.time_ms <= BEHIND_MS_MAX) return;
    for (const other of this.#preferred.filter((endpoint) => endpoint !== present)) {
      const theirs = await this.#health(other);
      if (this.#current !== present) return;
      if (theirs && (!own || theirs.time_ms - own.time_ms > BEHIND_MS_MAX)) {
        this.#preferred = [other, ...this.#preferred.filter((endpoint) => endpoint !== other)];
        this.demote(present.url);
        return this.#use(other);
      }
    }
  }

  #health({ url }: Endpoint): Promise<Health | null> {
    return this.ask<Health>(url, { path: "/v1/health" }).catch(() => null);
  }

  /** The answer of any node; a busy one is sent the same again, when it says. */
  async #patiently<T>(request: Request, waitMs = 0): Promise<T> {
    const until = Date.now() + BUSY_MS_MAX;
    let isInDoubt = false;
    const ask = (endpoint: Endpoint, deadlineMs: number) =>
      endpoint.ask<T>(request, deadlineMs + waitMs).catch((error) => {
        isInDoubt ||= request.body !== undefined && isRefused(error, ...DOUBTFUL);
        throw error;
      });
    for (;;) {
      try {
        return await this.#anyNode(ask);
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        error.isInDoubt = isInDoubt;
        const pauseMs = jittered(error.retryAfterMs || BUSY_PAUSE_MS);
        if (error.status !== TOO_MANY || Date.now() + pauseMs > until) throw error;
        await pause(pauseMs);
      }
    }
  }

  async #anyNode<T>(ask: (endpoint: Endpoint, deadlineMs: number) => Promise<T>): Promise<T> {
    const endpoints = [...this.#preferred];
    let failure: unknown;
    for (const endpoint of endpoints) {
      const deadlineMs = endpoint === endpoints.at(-1) ? PATIENT_MS : IMPATIENT_MS;
      try {
        await this.#check(endpoint, deadlineMs);
        const answer = await ask(endpoint, deadlineMs);
        this.#use(endpoint);
        return answer;
      } catch (error) {
        if (!isNodesFault(error)) throw error;
        this.demote(endpoint.url);
        if (!failure || error.status) failure = error; // a node's own words say more than silence
      }
    }
    throw failure;
  }

  async #check(endpoint: Endpoint, deadlineMs: number): Promise<void> {
    const { id } = await endpoint.founding(deadlineMs).catch((error) => {
      throw isNodesFault(error) ? error : misbehaved(endpoint.url, "no genesis");
    });
    this.#network ??= id;
    if (id === this.#network) return;
    const message = `${endpoint.url} belongs to the network ${id}, not to ${this.#network}`;
    throw new Refused(OTHER_NETWORK, message, "use a node of the network that you mean");
  }

  #use(endpoint: Endpoint): void {
    if (endpoint === this.#current || endpoint !== this.#preferred[0]) return;
    this.#current = endpoint;
    this.#heightAt = Number.NEGATIVE_INFINITY;
    for (const hear of this.#listeners) hear(endpoint.url);
  }
}

/** Whether another node may do better. */
function isNodesFault(error: unknown): error is Refused {
  return isRefused(error, OTHER_NETWORK, ...DOUBTFUL) || (error as Refused).status >= 500;
}
