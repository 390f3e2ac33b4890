// The CID of a file, as `primitives.ipfs.unixfs` computes it: chunks below a balanced tree of links.
// IPFS's own importer hashes with `crypto.subtle`, which a page on plain HTTP does not have.

import * as dagPb from "@ipld/dag-pb";
import { UnixFS } from "ipfs-unixfs";
import { CID } from "multiformats/cid";
import { cidOf, DAG_PB, RAW } from "./cid.ts";

/** How a file is cut. In version 0 each chunk is wrapped into a node, and links are `Qm…`. */
export interface Profile {
  version: 0 | 1;
  chunkBytes: number;
  width: number;
}

export const OWN_PROFILE: Profile = { version: 1, chunkBytes: 262_144, width: 174 };
const PROFILES: Profile[] = [
  OWN_PROFILE,
  { version: 0, chunkBytes: 262_144, width: 174 },
  { version: 1, chunkBytes: 1_048_576, width: 1_024 },
  { version: 1, chunkBytes: 8_388_608, width: 1_024 }, // for a file that is one large chunk
];

/** A part of the tree: how much of the file it holds, and how much all its blocks. */
interface Branch {
  cid: CID;
  fileBytes: number;
  blockBytes: number;
}

/** Reads a chunk at a time, so the page stays responsive and holds no second copy. */
export async function fileCid(file: Blob, profile = OWN_PROFILE): Promise<string> {
  const { chunkBytes, width } = profile;
  const leaves: Branch[] = [];
  for (let at = 0; at === 0 || at < file.size; at += chunkBytes) {
    leaves.push(leaf(new Uint8Array(await file.slice(at, at + chunkBytes).arrayBuffer()), profile));
  }
  let level = leaves;
  while (level.length > 1) {
    const below = level;
    level = Array.from({ length: Math.ceil(below.length / width) }, (_, at) =>
      node(below.slice(at * width, (at + 1) * width), profile),
    );
  }
  return String(level[0]?.cid);
}

/** Whether `cid` is that of a file, however it was cut. */
export async function isNamed(file: Blob, cid: string): Promise<boolean> {
  for (const profile of PROFILES) {
    if ((await fileCid(file, profile)) === cid) return true;
  }
  return false;
}

function leaf(chunk: Uint8Array, { version }: Profile): Branch {
  const wrapped = () => ({ Data: new UnixFS({ type: "file", data: chunk }).marshal(), Links: [] });
  const block = version === 1 ? chunk : dagPb.encode(wrapped());
  const cid = CID.decode(cidOf(block, version === 1 ? RAW : DAG_PB));
  return { cid, fileBytes: chunk.length, blockBytes: block.length };
}

function node(below: Branch[], { version }: Profile): Branch {
  const blockSizes = below.map(({ fileBytes }) => BigInt(fileBytes));
  const block = dagPb.encode({
    Data: new UnixFS({ type: "file", blockSizes }).marshal(),
    Links: below.map(({ cid, blockBytes }) => ({
      Hash: version === 1 ? cid : cid.toV0(),
      Name: "",
      Tsize: blockBytes,
    })),
  });
  return {
    cid: CID.decode(cidOf(block, DAG_PB)),
    fileBytes: below.reduce((sum, branch) => sum + branch.fileBytes, 0),
    blockBytes: below.reduce((sum, branch) => sum + branch.blockBytes, block.length),
  };
}
