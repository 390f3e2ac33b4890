// The page's way to the network. Whoever imports this runs once a node has answered.

import {
  Api,
  type DirectoryView,
  Network,
  nodeAddress,
  pause,
  type Status,
  Stream,
  type Topic,
} from "@outcry/protocol";
import type { ChainSettings } from "@outcry/protocol/crosschain";
import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { explain, notify } from "./notices.ts";
import { remembered } from "./remembered.ts";
import { t } from "./texts.ts";

/** From whoever serves the page: the nodes to ask, if not itself, and the network if the user has
 * named it there. */
interface Start {
  nodes: string[];
  network: string | null;
  /** The EVM chains to swap with. No other node, and no solver, has a say in them. */
  other_chains: ChainSettings[];
}

const RETRY_MS = 3_000;
const START_MS_MAX = 10_000; // for the file with which the page begins; then it is asked for again
const ADDED_NODES_MAX = 8;

/** The nodes that the user has named. A link cannot name any: it could lead to a false network. */
export const addedNodes = remembered<string[]>(
  "nodes",
  [],
  (found) => Array.isArray(found) && found.every((item) => nodeAddress(String(item)) === item),
);
export const isLive = signal(false);
/** What a node's operator has published: other nodes, and the EVM chain's public endpoints. */
export const directory = signal<DirectoryView | null>(null);
export const { api, network, otherChains } = await reach();
export const stream = new Stream(api, (live) => {
  isLive.value = live;
  if (live && !directory.peek()) void readNews();
});

/** Use a node from now on, also after a reload; false if the text is no address. */
export function addNode(text: string): boolean {
  const isHost = /^\s*[\w.-]+(\.\w+|:\d+)\s*$/.test(text); // as the top bar names a node
  const node = nodeAddress(isHost ? `${location.protocol}//${text.trim()}` : text);
  if (node === null) return false;
  addedNodes.value = [...new Set([...addedNodes.value, node])].slice(-ADDED_NODES_MAX);
  api.add([node]);
  return true;
}

/** Hear a topic while a component is shown; nothing for null. */
export function useTopic<T>(topic: Topic | null, hear: (data: T, isSnapshot: boolean) => void) {
  const newest = useRef(hear);
  newest.current = hear;
  useEffect(() => {
    if (topic) return stream.subscribe<T>(topic, (data, first) => newest.current(data, first));
  }, [JSON.stringify(topic)]);
}

async function reach(): Promise<{ api: Api; network: Network; otherChains: ChainSettings[] }> {
  for (;;) {
    try {
      const deadline = AbortSignal.timeout(START_MS_MAX);
      const start: Start = await (await fetch("start.json", { signal: deadline })).json();
      const own = new URL(".", location.href).href.replace(/\/$/, "");
      const api = new Api(start.nodes.length > 0 ? start.nodes : [own]);
      const network = await Network.open(api, start.network ?? undefined);
      api.add(addedNodes.value);
      return { api, network, otherChains: start.other_chains };
    } catch (error) {
      const sentences = [t("app.start.failed"), explain(error), t("app.start.again")];
      document.querySelector(".starting")?.replaceChildren(sentences.join("\n"));
      await pause(RETRY_MS);
    }
  }
}

/** What a visitor learns once: the directory, that the network has a successor, and what is paused. */
async function readNews(): Promise<void> {
  try {
    const found = await api.get<DirectoryView>("/v1/directory");
    api.add(found.nodes);
    directory.value = found;
    const { ends_ms, paused = [] } = await api.get<Status>("/v1/status");
    if (ends_ms) notify(t("app.successor", { day: new Date(ends_ms).toDateString() }), "error");
    if (paused.length)
      notify(t("app.paused", { names: paused.map((one) => one.name).join(", ") }), "error");
  } catch {
    // Trading needs neither; without a directory the next connection asks again.
  }
}
