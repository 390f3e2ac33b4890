// One node: requests with a deadline and a size, and the check of which network it belongs to.

import { concat } from "./codec.ts";
import { type Founding, readGenesis } from "./genesis.ts";
import { isRefused, misbehaved, Refused, UNREACHABLE } from "./refused.ts";
import { joinLaterRows } from "./tokens.ts";

export const ANSWER_BYTES_MAX = 16 << 20; // a longer answer is cut off: E443
const REFUSAL_CHARS_MAX = 500; // of a node's message and next step
const URL_CHARS_MAX = 256; // a longer address names no node
const BAD_REQUEST = "E401";
const TEXT_OR_LONG_NUMBER = /"(?:[^"\\]|\\.)*"|(?<![\d.])-?\d{16,}(?![\d.eE])/g;

export type Query = Readonly<Record<string, string | number | boolean | null | undefined>>;

export interface Request {
  path: string;
  query?: Query | undefined;
  /** With one, the request is a POST. */
  body?: unknown;
  /** Whether the answer is wanted as bytes. */
  isRaw?: boolean;
}

/** The address of a node as this package writes it; null if `text` is none. */
export function nodeAddress(text: string): string | null {
  try {
    const { protocol, username, origin, pathname } = new URL(text.trim());
    const address = origin + pathname.replace(/\/+$/, "");
    const isPlain = /^https?:$/.test(protocol) && !username && address.length <= URL_CHARS_MAX;
    return isPlain ? address : null;
  } catch {
    return null;
  }
}

export class Endpoint {
  readonly url: string;
  #founding: Promise<Founding> | null = null;
  #isOld = false; // a release that does not know `integers`

  constructor(url: string) {
    this.url = url;
  }

  get streamUrl(): string {
    return this.#address("/v1/stream").replace(/^http/, "ws");
  }

  /** The genesis that the node shows; asked for once, and again after `forget`. */
  founding(deadlineMs: number): Promise<Founding> {
    this.#founding ??= this.#askGenesis(deadlineMs).catch((error) => {
      this.forget();
      throw error;
    });
    return this.#founding;
  }

  /** After a failure, another program may answer at this address. */
  forget(): void {
    this.#founding = null;
  }

  /** Throws `Refused`: the node's own, E442 without an answer, E443 for nonsense. */
  async ask<T>({ path, query, body, isRaw }: Request, deadlineMs: number): Promise<T> {
    const init: RequestInit = { signal: AbortSignal.timeout(deadlineMs), redirect: "error" };
    if (body !== undefined) {
      init.method = "POST";
      init.headers = { "content-type": "application/json" };
      init.body = JSON.stringify(body);
    }
    let response: Response;
    let bytes: Uint8Array;
    try {
      response = await fetch(this.#address(path, query), { ...init, credentials: "omit" });
      bytes = await this.#bytesOf(response);
    } catch (error) {
      if (error instanceof Refused) throw error;
      const next = "check your connection, or add another node";
      throw new Refused(UNREACHABLE, `${this.url} does not answer`, next);
    }
    if (response.ok && isRaw) return bytes as T;
    const parsed = this.parse(new TextDecoder().decode(bytes));
    if (response.ok) return parsed as T;
    const refused = this.refusalIn(parsed);
    refused.status = response.status;
    refused.retryAfterMs = 1_000 * (Number(response.headers.get("retry-after")) || 0);
    throw refused;
  }

  /** The object in an answer or a message, with no integer rounded. */
  parse(text: string): object {
    try {
      const parsed: unknown = JSON.parse(
        this.#isOld ? text.replace(TEXT_OR_LONG_NUMBER, safe) : text,
        text.includes('"later_') ? joinLaterRows : undefined,
      );
      if (typeof parsed === "object" && parsed !== null) return parsed;
    } catch {
      // refused below, like JSON that is no object
    }
    throw misbehaved(this.url, "an answer that is not of Outcry's API");
  }

  refusalIn(body: object): Refused {
    const { code, message, next } = (body as { error?: Record<string, unknown> }).error ?? {};
    if (typeof code !== "string" || !/^E\d{3}$/.test(code)) {
      return misbehaved(this.url, "a refusal without a code");
    }
    const cut = (text: unknown) =>
      typeof text === "string" ? text.slice(0, REFUSAL_CHARS_MAX) : "";
    return new Refused(code, cut(message), cut(next));
  }

  async #askGenesis(deadlineMs: number): Promise<Founding> {
    const ask = () => this.ask({ path: "/v1/genesis" }, deadlineMs);
    this.#isOld = false;
    const document = await ask().catch((error) => {
      if (!isRefused(error, BAD_REQUEST)) throw error;
      this.#isOld = true;
      return ask();
    });
    try {
      return readGenesis(document);
    } catch (error) {
      throw misbehaved(this.url, `a genesis that cannot be used (${(error as Error).message})`);
    }
  }

  #address(path: string, query: Query = {}): string {
    const url = new URL(this.url + path);
    for (const [name, value] of Object.entries(query)) {
      if (value !== undefined && value !== null) url.searchParams.set(name, String(value));
    }
    if (!this.#isOld) url.searchParams.set("integers", "safe");
    return url.href;
  }

  async #bytesOf(response: Response): Promise<Uint8Array> {
    const reader = response.body?.getReader();
    const chunks: Uint8Array[] = [];
    for (let size = 0; reader; ) {
      const { done, value } = await reader.read();
      if (done) break;
      size += value.length;
      if (size > ANSWER_BYTES_MAX) {
        await reader.cancel();
        throw misbehaved(this.url, `an answer of more than ${ANSWER_BYTES_MAX >> 20} MiB`);
      }
      chunks.push(value);
    }
    return concat(chunks);
  }
}

/** What a newer node would have written for this token of JSON. */
function safe(token: string): string {
  return token.startsWith('"') || Number.isSafeInteger(Number(token)) ? token : `"${token}"`;
}
