// Files, as `client.files` has them. A CID is computed here, before a file is sent and after it has
// come, so no node can keep another file than was meant, or pass one off as what was asked for.

import type { Api } from "../api.ts";
import { hex } from "../codec.ts";
import { publicKey, type Signer } from "../envelope.ts";
import { Refused } from "../refused.ts";
import { cidBytes, cidText } from "./cid.ts";
import { signedRecord } from "./message.ts";

export const FILE_BYTES_MAX = 200_000_000; // larger files are for `outcry file`: a tab holds it all
const NAME_CHARACTERS_MAX = 120; // longer names lose their middle
const ENDING = /\.[^.\s]{1,24}$/u;
const ANSWER_MS_MAX = 30_000; // and a millisecond for each 50 bytes; then the next node is asked
const BYTES_PER_MS_MIN = 50;
const REFUSAL_BYTES_MAX = 4_096;
const SHARED = /\/ipfs\/(b[a-z2-7]{58}|Qm[1-9A-HJ-NP-Za-km-z]{44})\b/;

/** A file in a text. `isAll`: the text says no more than the file's name and CID. */
export interface SharedFile {
  cid: string;
  name: string;
  isAll: boolean;
}

/** The words with which a file is shared in a public room. */
export function sharing(name: string, cid: string): string {
  return `${name}: /ipfs/${cid}`;
}

/** The first file that a text names. Unless the text is one of `sharing`, its name is its CID. */
export function sharedIn(text: string): SharedFile | null {
  const found = SHARED.exec(text);
  if (!found?.[1]) return null;
  const name = text.slice(0, found.index).replace(/: $/, "");
  const isAll = text === sharing(name, found[1]) && !name.includes("\n");
  try {
    return { cid: cidText(cidBytes(found[1])), name: isAll ? name : found[1], isAll };
  } catch {
    return null; // it only looks like a CID
  }
}

/**
 * A name that every node and disk takes, in two parts. The ending is what decides how a file is
 * opened: nothing unseen can turn it round, and no length can push it out of sight.
 */
export function safeName(name: string): { stem: string; ending: string } {
  const plain = name
    .normalize("NFC")
    .replace(/(?![\u200c\u200d])[\p{Cf}\p{Cs}\u{e0000}-\u{e007f}]|(?!\s)\p{Cc}/gu, "")
    .replace(/[/\\:*?"<>|]/g, "_")
    .replace(/\s+/g, " ")
    .replace(/^[ .]+|[ .\u200c\u200d]+$/g, "");
  const ending = ENDING.exec(plain)?.[0] ?? "";
  const stem = [...plain.slice(0, plain.length - ending.length)];
  const room = NAME_CHARACTERS_MAX - ending.length;
  const cut = stem.length > room ? [...stem.slice(0, room - 1), "_"] : stem;
  // A stem that is cut, or has no ending behind it, must not bring an ending of its own.
  return { stem: cut.join("").replace(ending ? /^$/ : /\./g, "_") || "file", ending };
}

/** The signed `KeepFile`. */
export function keepRequest(
  signer: Signer,
  file: { cid: string; name: string; size: number },
  timeMs: number,
): Uint8Array {
  const fields = [
    signer.account,
    publicKey(signer.secret),
    cidBytes(file.cid),
    file.name,
    file.size,
  ];
  return signedRecord(signer, "outcry/keep-file/1", [...fields, timeMs]);
}

/** Stores a file on the first node that takes it, in place of one of the same name; its CID. */
export async function putFile(api: Api, signer: Signer, file: Blob, name: string) {
  checkSize(file.size);
  const cid = await (await import("./unixfs.ts")).fileCid(file);
  await first(api, async (node) => {
    const request = hex(keepRequest(signer, { cid, name, size: file.size }, Date.now()));
    await ask(`${node}/v1/files?request=${request}`, {
      method: "POST",
      headers: { "content-type": "application/octet-stream" },
      body: file,
      signal: AbortSignal.timeout(deadlineMs(file.size)),
    });
  });
  return cid;
}

/** The size of a file as the node in use states it, without its bytes. */
export async function fileSize(api: Api, cid: string): Promise<number> {
  const signal = AbortSignal.timeout(ANSWER_MS_MAX);
  return sizeOf(await ask(`${api.node}/v1/files/${cid}`, { method: "HEAD", signal }));
}

/** The file that a CID names, from the first node that sends the right bytes. */
export function getFile(api: Api, cid: string, onProgress?: (bytes: number) => void) {
  return first(api, async (node) => {
    const late = new AbortController();
    let timer = setTimeout(() => late.abort(), ANSWER_MS_MAX);
    try {
      const response = await ask(`${node}/v1/files/${cid}`, { signal: late.signal });
      checkSize(sizeOf(response));
      clearTimeout(timer);
      timer = setTimeout(() => late.abort(), deadlineMs(sizeOf(response)));
      const file = await bodyOf(response, FILE_BYTES_MAX, onProgress);
      if (await (await import("./unixfs.ts")).isNamed(file, cid)) return file;
      throw new Error(`${node} sent other bytes than the file's; ask its author to share it again`);
    } finally {
      clearTimeout(timer);
      late.abort();
    }
  });
}

/** A refusal that every node would repeat ends the search; otherwise the first error is thrown. */
async function first<T>(api: Api, attempt: (node: string) => Promise<T>): Promise<T> {
  const errors: unknown[] = [];
  for (const node of new Set([api.node, ...api.nodes])) {
    try {
      return await attempt(node);
    } catch (error) {
      if (error instanceof Refused || error instanceof RangeError) throw error;
      errors.push(error);
    }
  }
  throw errors[0];
}

async function ask(url: string, request: RequestInit): Promise<Response> {
  // A cache would keep false bytes for a year, because files are served as immutable.
  const plain = { credentials: "omit", redirect: "error", cache: "no-store" } as const;
  const response = await fetch(url, { ...request, ...plain }).catch(() => {
    throw new Error(`${new URL(url).origin} does not answer; try again`);
  });
  if (response.ok) return response;
  const refusal = await bodyOf(response, REFUSAL_BYTES_MAX)
    .then(async (body) => JSON.parse(await body.text()).error)
    .catch(() => undefined);
  const message = String(refusal?.message ?? `the node answered with status ${response.status}`);
  const isFinal = refusal?.code && response.status < 500 && ![404, 429].includes(response.status);
  throw isFinal
    ? new Refused(String(refusal.code), message, String(refusal.next))
    : new Error(message);
}

async function bodyOf(response: Response, bytesMax: number, onProgress?: (bytes: number) => void) {
  let bytes = 0;
  const counted = new TransformStream<Uint8Array, Uint8Array>({
    transform(piece, onward) {
      bytes += piece.length;
      if (bytes > bytesMax) throw new Error(`the node sent more than ${bytesMax} bytes`);
      onProgress?.(bytes);
      onward.enqueue(piece);
    },
  });
  return new Response(response.body?.pipeThrough(counted)).blob();
}

function sizeOf(response: Response): number {
  return Number(response.headers.get("content-length")) || 0;
}

function deadlineMs(bytes: number): number {
  return ANSWER_MS_MAX + Math.ceil(bytes / BYTES_PER_MS_MIN);
}

function checkSize(bytes: number): void {
  if (bytes > FILE_BYTES_MAX) {
    const limit = `${FILE_BYTES_MAX / 1e6} MB`;
    throw new RangeError(`the file has more than ${limit}; use the command: outcry file`);
  }
}
