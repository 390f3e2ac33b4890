// What a device says in one of its groups, as `chat.private._speaking`.

import type { PrivateBody } from "../chat/bodies.ts";
import { NO_SIGNATURE } from "./cipher.ts";
import type { Credentials } from "./credentials.ts";
import type { Group, Said } from "./group.ts";
import { accountsOf, belongs, checkWords, headsOf, isPassing, saidIn } from "./group.ts";
import { pack } from "./layout.ts";
import { type Peer, writeLetter } from "./letters.ts";
import { publicKeys } from "./ratchets.ts";
import { CONTENT_BYTES_MAX, cover, inboxOf, type Outgoing } from "./rooms.ts";
import type { Advance, Invitation, Keys, Letter, Slot, Speech, Words } from "./shapes.ts";
import { idOf, PAYLOAD, SLOT, WORDS } from "./shapes.ts";
import { sessionFor, speak } from "./voices.ts";

const PASSING_MS = 60_000; // so long nodes keep that somebody is writing
const INVITATION_MS_MAX = 2_592_000_000; // so long nodes keep what is for who is invited
const AHEAD_ITEMS_MAX = 8; // more devices that are to come: the rest gets keys when it has come
const SLOTS_HEADER_BYTES = 4; // what a long array of slots takes more than an empty one

interface Written {
  cid: string;
  outgoing: Outgoing[];
}

/** This device, `me`, in a group at one instant. */
export class Speaker {
  readonly #me: Credentials;
  readonly #group: Group;
  readonly #nowMs: number;

  constructor(me: Credentials, group: Group, nowMs: number) {
    this.#me = me;
    this.#group = group;
    this.#nowMs = nowMs;
  }

  /**
   * Something for all who belong. What disappears goes out as a letter, whose keys are gone as soon
   * as it is read; for the rest there is a session, whose keys stay.
   */
  say(body: PrivateBody, untilMs: number): { said: Said; outgoing: Outgoing[] } {
    const [{ account, key }, group, timeMs] = [this.#me, this.#group, this.#nowMs];
    const rest = isPassing(body)
      ? { untilMs: timeMs + PASSING_MS, heads: [] }
      : { untilMs, heads: headsOf(group) };
    const words: Words = { type: "words", author: key, timeMs, readMs: 0, body, ...rest };
    checkWords(group, account, key, words);
    const { cid, outgoing } =
      untilMs && !isPassing(body) ? this.#write(words, this.peers(), untilMs) : this.#speak(words);
    return { said: saidIn(group, { cid, account, sealedMs: timeMs }, words), outgoing };
  }

  /** That this account goes: for all to see, since it may not know all of them yet. */
  leave(): Outgoing {
    return this.#cover(this.#letter({ leaves: true }));
  }

  /** Hello, and a question for the keys of the sessions that it `lacks`. */
  greet(lacks: string[]): Outgoing {
    return this.#cover({ ...this.#letter(), lacks });
  }

  /** The keys of a session, for a device that lacks them. */
  tell(session: string, peer: Peer): Outgoing[] {
    const { speaking, sessions } = this.#group.voices;
    const start = sessions.get(session)?.start;
    if (speaking?.session === session) speaking.told.add(peer.card.key);
    return start ? this.#write({ type: "keys", start }, [peer]).outgoing : [];
  }

  /** Something for the inbox of a device, by its chat key. */
  mail(mail: Invitation | Advance, device: string): Outgoing {
    const [{ network }, untilMs] = [this.#me, this.#nowMs + INVITATION_MS_MAX];
    return cover(network, inboxOf(network, device), this.#me.seal(mail, device), untilMs);
  }

  /** The other devices that may read what is said now. */
  peers(): Peer[] {
    const peers = [...this.#group.post.peers.values()];
    return peers.filter(({ card }) => this.mayRead(card.account, card.key));
  }

  mayRead(account: string, device: string): boolean {
    const isRevoked = this.#me.authorize(account, device, this.#nowMs) === false;
    return belongs(this.#group, account) && !isRevoked;
  }

  /** Devices that are invited and have shown no card: there are no sessions of Olm to them. */
  #awaited(): string[] {
    const { calls, post } = this.#group;
    return [...calls]
      .filter(([device, call]) => !post.peers.has(device) && this.mayRead(call.account, device))
      .map(([device]) => device)
      .slice(0, AHEAD_ITEMS_MAX);
  }

  /** A message to all; before it go the keys, to whom lacks them. */
  #speak(words: Words): Written {
    const [group, peers, awaited] = [this.#group, this.peers(), this.#awaited()];
    const devices = peers.map((peer) => peer.card.key);
    const audience = { accounts: accountsOf(group), devices, awaited };
    const speaking = sessionFor(group.voices, this.#me, audience, this.#nowMs);
    const [{ start, told, ahead }, { account, key }] = [speaking, this.#me];
    const untold = peers.filter((peer) => !told.has(peer.card.key));
    const outgoing = untold.length ? this.#write({ type: "keys", start }, untold).outgoing : [];
    for (const device of devices) told.add(device);
    const advance = { group: group.id, start, account, key, signature: NO_SIGNATURE };
    for (const device of awaited.filter((each) => !ahead.has(each))) {
      outgoing.push(this.mail(advance, device));
      ahead.add(device);
    }
    const speech = speak(speaking, pack(WORDS, words));
    outgoing.push(this.#cover(speech, words.untilMs));
    return { cid: idOf(speech.message), outgoing };
  }

  /** As many letters as it takes for these peers. */
  #write(payload: Keys | Words, peers: Peer[], untilMs = 0): Written {
    const { content, slots } = writeLetter(this.#group.post, payload, peers);
    const letters = packed({ ...this.#letter(), content }, slots);
    return { cid: idOf(content), outgoing: letters.map((one) => this.#cover(one, untilMs)) };
  }

  /** A letter with nothing but the card of this device. */
  #letter({ leaves } = { leaves: false }): Letter {
    const [{ account, key }, { id, post, ticket }] = [this.#me, this.#group];
    const unsigned = { account, key, timeMs: this.#nowMs, leaves, ticket };
    const card = this.#me.signCard(id, { ...unsigned, ...publicKeys(post.identity) });
    return { type: "letter", card, lacks: [], slots: [], content: new Uint8Array() };
  }

  #cover(content: Letter | Speech, untilMs = 0): Outgoing {
    return cover(this.#me.network, this.#group.room.seed, pack(PAYLOAD, { content }), untilMs);
  }
}

/** The letter as often as it takes for all slots, each time with as many as fit. */
function packed(letter: Letter, slots: Slot[]): Letter[] {
  const free = CONTENT_BYTES_MAX - pack(PAYLOAD, { content: letter }).length - SLOTS_HEADER_BYTES;
  const letters: Letter[] = [];
  let used = 0;
  for (const slot of slots) {
    const [size, last] = [pack(SLOT, slot).length, letters.at(-1)];
    if (last !== undefined && used + size <= free) {
      last.slots.push(slot);
      used += size;
    } else {
      letters.push({ ...letter, slots: [slot] });
      used = size;
    }
  }
  return letters;
}
