// Public rooms through a node's API, as `client.talk` has them.
//
//   await say(api, signer, "XOM-USD", { type: "say", text: "good morning", answers: null });
//   const { messages } = await checked(await history(api, "XOM-USD"), "XOM-USD", network.id);

import type { Api } from "../api.ts";
import { hex, unhex } from "../codec.ts";
import type { Signer } from "../envelope.ts";
import { misbehaved, Refused } from "../refused.ts";
import type { AllSaid, Decisions, Messages, MessageView } from "../views.ts";
import { breathe } from "../waiting.ts";
import { asSent, type Body, checkBody } from "./bodies.ts";
import { admitMessage, type Message, signMessage } from "./message.ts";

const BUSY_MS_MAX = 5; // of checking signatures; then the page may draw a frame

export interface Signed {
  cid: string;
  wire: Uint8Array;
}

function roomPath(room: string): string {
  return `/v1/chat/${encodeURIComponent(room)}`;
}

/** The newest messages, or those before a CID; oldest first. E811 if the node lacks that one. */
export async function history(
  api: Api,
  room: string,
  page: { limit?: number; before?: string } = {},
): Promise<MessageView[]> {
  return (await api.get<Messages>(roomPath(room), page)).messages;
}

export async function decisions(api: Api, room: string): Promise<MessageView[]> {
  return (await api.get<Decisions>(`${roomPath(room)}/decisions`)).messages;
}

/** Those of a node's messages that their keys have signed for this room, and how many are not. */
export async function checked(
  views: readonly MessageView[],
  room: string,
  network: string,
): Promise<{ messages: Message[]; forged: number }> {
  const messages: Message[] = [];
  let busySinceMs = performance.now();
  for (const view of views) {
    try {
      const message = admitMessage(unhex(view.signed), network);
      if (message.cid === view.cid && message.room === room) messages.push(message);
    } catch {
      // It is counted below.
    }
    if (performance.now() - busySinceMs > BUSY_MS_MAX) {
      await breathe();
      busySinceMs = performance.now();
    }
  }
  return { messages, forged: views.length - messages.length };
}

/** Signs a body as the room's next message. Nodes delete it after `lastsMs`, unless that is 0. */
export async function compose(
  api: Api,
  signer: Signer,
  room: string,
  content: Body,
  lastsMs = 0,
): Promise<Signed> {
  const body = asSent(content);
  checkBody(body);
  const isKept = body.type !== "typing" && body.type !== "seen";
  const { heads } = isKept ? await api.get<Messages>(roomPath(room), { limit: 1 }) : { heads: [] };
  const timeMs = Date.now();
  return signMessage(signer, { room, timeMs, untilMs: lastsMs && timeMs + lastsMs, heads, body });
}

/** Hands a public or sealed message to a node. To repeat that does no harm. */
export async function post(api: Api, wire: Uint8Array): Promise<void> {
  const { results } = await api.post<AllSaid>("/v1/chat", { messages: [hex(wire)] });
  const error = results[0]?.error;
  if (error) throw new Refused(error.code, error.message, error.next);
  if (!results[0]?.cid) throw misbehaved(api.node, "no result for a chat message");
}

/** Sends a message; its CID. */
export async function say(api: Api, signer: Signer, room: string, body: Body): Promise<string> {
  const { cid, wire } = await compose(api, signer, room, body);
  await post(api, wire);
  return cid;
}
