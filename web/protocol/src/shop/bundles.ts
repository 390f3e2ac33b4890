// A bundle is one file under one lease: a document as a line of JSON, then the bytes of its files.

import type { Api } from "../api.ts";
import { cidBytes, cidOf, cidText, RAW } from "../chat/cid.ts";
import { getFile, putFile } from "../chat/files.ts";
import { fileCid } from "../chat/unixfs.ts";
import type { Signer } from "../envelope.ts";
import { misbehaved } from "../refused.ts";
import type { ShopListingView } from "../views.ts";
import {
  type BundledFile,
  filesOfListing,
  type ListingDocument,
  readListing,
} from "./documents.ts";
import { piecesRoot } from "./pieces.ts";

export const DOCUMENT_BYTES_MAX = 65_536; // a longer line is no document
const SINGLE_BYTES_MAX = 2 << 20; // a larger file could outgrow the time or size of an answer
const NEWLINE = 10;

export type FileToLease = readonly [cid: Uint8Array, size: number, pieces: Uint8Array];

export interface Bundle {
  /** The CID of the first line. */
  document: Uint8Array;
  content: Blob;
}

/** The entry for a file in a document. */
export async function describeFile(file: File): Promise<BundledFile> {
  return { name: file.name, size: file.size, cid: await fileCid(file) };
}

/** The bundle of a document and of the `files` that it describes, in their order. */
export function packBundle(document: object, files: readonly Blob[] = []): Bundle {
  const versioned = "version" in document ? document : { ...document, version: 1 };
  const line = new TextEncoder().encode(`${JSON.stringify(versioned)}\n`);
  if (line.length > DOCUMENT_BYTES_MAX) {
    throw new RangeError(`the texts have more than ${DOCUMENT_BYTES_MAX} bytes; shorten them`);
  }
  return { document: cidOf(line, RAW), content: new Blob([line, ...files]) };
}

/** The document of a bundle, and the `body` that `splitFiles` takes. */
export async function unpackBundle(content: Blob): Promise<{ document: unknown; body: Blob }> {
  const head = new Uint8Array(await content.slice(0, DOCUMENT_BYTES_MAX).arrayBuffer());
  const end = head.indexOf(NEWLINE) + 1;
  return { document: parse(head.subarray(0, end)), body: content.slice(end) };
}

/** The files in the body of a bundle. Their names are the author's: save them by `safeName`. */
export function splitFiles(body: Blob, files: readonly BundledFile[]): File[] {
  let end = 0;
  return files.map(({ name, size }) => {
    end += size;
    return new File([body.slice(end - size, end)], name);
  });
}

/** Upload a plain or sealed bundle, so that an action can name it. */
export async function storeBundle(api: Api, signer: Signer, content: Blob): Promise<FileToLease> {
  const cid = await putFile(api, signer, content, `shop-${await fileCid(content)}`);
  return [cidBytes(cid), content.size, await piecesRoot(content)];
}

/** The document that a purchase of this listing would name; null if the node lacks it. */
export function checkedListing(api: Api, view: ShopListingView): ListingDocument | null {
  if (view.text === null) return null;
  const line = new TextEncoder().encode(view.text.replace(/\n?$/, "\n"));
  if (cidText(cidOf(line, RAW)) === view.document) return readListing(parse(line));
  throw misbehaved(api.node, "another text than that of the listing");
}

/** The document of a plain bundle, on the node's word. */
export async function fetchDocument(api: Api, bundle: string): Promise<unknown> {
  return parse(await api.bytes(`${pathOf(bundle)}/document`));
}

/** One file of a plain bundle, which is checked if its `cid` is known. */
export async function fetchBundledFile(api: Api, bundle: string, index: number, cid?: string) {
  const file = new Blob([(await api.bytes(`${pathOf(bundle)}/files/${index}`)).slice()]);
  if (cid === undefined || cid === (await fileCid(file))) return file;
  throw misbehaved(api.node, "other bytes than those of the file");
}

/** An attachment of a listing, checked. A large one comes with its whole bundle. */
export async function fetchAttachment(
  api: Api,
  bundle: string,
  listing: ListingDocument,
  file: BundledFile,
): Promise<Blob> {
  const files = filesOfListing(listing);
  const index = files.indexOf(file);
  if (file.size <= SINGLE_BYTES_MAX) return fetchBundledFile(api, bundle, index, file.cid);
  const { body } = await unpackBundle(await getFile(api, bundle));
  const found = splitFiles(body, files)[index];
  if (found && file.cid === (await fileCid(found))) return found;
  throw new Error("the listing does not have the file that it names; ask its seller");
}

function pathOf(bundle: string): string {
  return `/v1/shop/bundles/${cidText(cidBytes(bundle))}`;
}

function parse(line: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(line));
  } catch (cause) {
    throw new Error("this file has no readable document; ask its author", { cause });
  }
}
