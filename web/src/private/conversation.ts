// A talk in the form that the chat's list of messages and its composer take.

import { hex } from "@outcry/protocol";
import { type Line, putFile, safeName, Timeline } from "@outcry/protocol/chat";
import { type Kept, type Messenger, openFile, sealFile, type Talk } from "@outcry/protocol/private";
import { trader } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { explain } from "../app/notices.ts";
import type { Conversation } from "../chat/conversation.ts";
import { Draft } from "../chat/draft.ts";
import { called } from "../chat/people.ts";
import { t } from "./texts.ts";

const ADDRESS_CHARACTERS = 42; // the id of a group is longer
const NAME_CHARACTERS_MAX = 63; // of a file's name: within 255 bytes with any signs
const DRAFTS_MAX = 32; // more: the one that was begun first is forgotten

/** Drafts are kept for as long as the rooms are open, and never stored. */
const drafts = new WeakMap<Messenger, Map<string, Draft>>();

/** Whether the id of a talk is that of the other account. */
export function isDirect(id: string): boolean {
  return id.length === ADDRESS_CHARACTERS;
}

/** As the terminal has it: "@alice", "+friends". */
export function titleOf({ id, name }: Pick<Talk, "id" | "name">): string {
  return isDirect(id) ? `@${called(id)}` : `+${name}`;
}

export class PrivateConversation implements Conversation {
  name = "";
  mayModerate = false;
  readonly own: string;
  readonly draft: Draft;
  readonly timeline = new Timeline();
  readonly #messenger: Messenger;
  readonly #id: string;
  #heard = new Set<string>();

  constructor(messenger: Messenger, id: string) {
    const kept = drafts.get(messenger) ?? new Map<string, Draft>();
    this.own = messenger.account;
    this.draft = kept.get(id) ?? new Draft();
    this.#messenger = messenger;
    this.#id = id;
    drafts.set(messenger, new Map([...kept.set(id, this.draft)].slice(-DRAFTS_MAX)));
  }

  /** What a reader sees of these messages; all others are forgotten. */
  linesOf(messages: Kept[]): Line[] {
    const present = new Set(messages.map(({ cid }) => cid));
    for (const cid of this.#heard) if (!present.has(cid)) this.timeline.forget(cid);
    for (const kept of messages) this.timeline.add(kept);
    this.#heard = present;
    return messages.flatMap(({ cid }) => this.timeline.line(cid) ?? []);
  }

  /** The first message to an account invites it, or accepts its invitation. */
  async say(body: Parameters<Messenger["say"]>[1], lastsMs: number): Promise<void> {
    try {
      if (isDirect(this.#id)) await this.#messenger.direct(this.#id);
      await this.#messenger.say(this.#id, body, lastsMs);
    } catch (cause) {
      throw new Error(explain(cause), { cause }); // the chat has words for these codes in public
    }
  }

  async sendFile(file: File): Promise<void> {
    const signer = trader.peek()?.signer;
    if (!signer) throw new Error(t("private.keyless"));
    const { key, sealed } = await sealFile(file);
    const publicName = `private-${hex(crypto.getRandomValues(new Uint8Array(8))).slice(2)}`;
    const cid = await putFile(api, signer, sealed, publicName);
    const { stem, ending } = safeName(file.name);
    const name = [...stem].slice(0, NAME_CHARACTERS_MAX - ending.length).join("") + ending;
    await this.say({ type: "attach", cid, key, size: file.size, name }, this.draft.lastsMs.value);
  }

  readonly decrypt: Conversation["decrypt"] = (sealed, { key }) => openFile(key, sealed);
}
