// Finding one node that has all fills: the present one, or an archive that it lists.

import { Api } from "../api.ts";
import { nodeAddress } from "../endpoint.ts";
import { Refused } from "../refused.ts";
import type { Horizons } from "../views.ts";
import { pause } from "../waiting.ts";

const ARCHIVES_MAX = 8; // further ones are not tried
const CATCH_UP_MS = 2_000; // an archive that is still behind after this is not used
const LOOPBACK = ["127.0.0.1", "[::1]", "localhost"];
const PRIVATE_NAME = /(^[^.]*|\.(\d+|localhost|local|internal|lan|arpa))\.*$/;

type FillHorizon = Pick<Horizons, "height" | "fills" | "archives">;

/** From where on a node has all fills. */
export function fillHorizon(api: Api): Promise<FillHorizon> {
  return api.get<Horizons>("/v1/history");
}

/** A page cannot resolve names, so an archive needs HTTPS and a public name, or both are local. */
export function mayFollow(archive: string, node: string): boolean {
  if (nodeAddress(archive) === null) return false;
  const { protocol, hostname } = new URL(archive.trim());
  if (LOOPBACK.includes(hostname)) return LOOPBACK.includes(new URL(node).hostname);
  return protocol === "https:" && !PRIVATE_NAME.test(hostname);
}

/** A single node, as cursors are local to it: one with all fills, or else the present one. */
export async function historyNode(api: Api, networkId: string): Promise<Api> {
  const { height, fills, archives } = await fillHorizon(api);
  const { node } = api;
  for (const url of fills.height ? archives.slice(0, ARCHIVES_MAX) : []) {
    if (!mayFollow(url, node)) continue;
    try {
      const archive = await connected(url, networkId);
      if ((await fillHorizon(archive)).height < height) await pause(CATCH_UP_MS);
      const found = await fillHorizon(archive);
      if (found.fills?.height === 0 && found.height >= height) return archive;
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
    }
  }
  return connected(node, networkId);
}

async function connected(url: string, networkId: string): Promise<Api> {
  const api = new Api([url]);
  await api.founding(networkId);
  return api;
}
