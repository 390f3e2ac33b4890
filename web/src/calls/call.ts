// This browser's part in one call: a link to each other seat. Who came later makes the offer.
// A `Call` exists only after the warning about IP addresses, and nothing else makes a `Link`.

import { every, queries } from "@outcry/protocol";
import { signal } from "@preact/signals";
import { api } from "../app/connection.ts";
import { notifyError } from "../app/notices.ts";
import { capture } from "./devices.ts";
import { type Kind, Link, type Tracks } from "./link.ts";
import { HEARTBEAT_MS } from "./roster.ts";
import { byArrival, type CallSignal, type Seat, seatId } from "./signals.ts";

type Send = (signal: CallSignal) => Promise<void>;

export class Call {
  readonly talk: string;
  readonly seat: Seat;
  readonly links = signal<Link[]>([]);
  readonly tracks = signal<Tracks>({ audio: null, video: null });
  readonly #send: Send;
  readonly #stopHeartbeat: () => void;
  #hasEnded = false;

  constructor(talk: string, seat: Seat, tracks: Tracks, send: Send) {
    this.talk = talk;
    this.seat = seat;
    this.#send = send;
    this.#use("audio", tracks.audio);
    this.#use("video", tracks.video);
    const announce = () => void this.#say("here").catch(notifyError);
    this.#stopHeartbeat = every(HEARTBEAT_MS, announce);
    announce();
  }

  /** The accounts that it hears, whether or not a node brings their signals. */
  get connected(): string[] {
    const links = this.links.peek().filter(({ state }) => state.peek() === "connected");
    return links.map(({ seat }) => seat.account);
  }

  /** Has links to exactly these seats. */
  connect(others: Seat[]): void {
    const links = others.map((seat) => this.#linkTo(seat) ?? this.#open(seat));
    for (const link of this.links.peek()) if (!links.includes(link)) link.end("closed");
    this.links.value = links;
  }

  /** Takes an offer or an answer, if it is for this seat. */
  hear(account: string, heard: CallSignal): void {
    const [link, { type, to, sdp }] = [this.#linkTo({ ...heard, account }), heard];
    if (!link || to !== seatId(this.seat) || (type !== "offer" && type !== "answer")) return;
    this.#negotiate(link, async () => {
      if (!(await link.hear(type, sdp)) || type === "answer") return;
      await this.#say("answer", seatId(link.seat), await link.describe(await iceServers()));
    });
  }

  /** Turns the microphone or the camera on or off. Off, the browser releases the device. */
  async toggle(kind: Kind): Promise<void> {
    const track = this.tracks.peek()[kind] ? null : await capture(kind);
    if (this.#hasEnded) track?.stop();
    else this.#use(kind, track);
  }

  end(): void {
    this.#say("leave").catch(() => {}); // the others also see the links close, and the silence
    this.#hasEnded = true;
    this.#stopHeartbeat();
    this.connect([]);
    for (const track of Object.values(this.tracks.peek())) track?.stop();
  }

  #use(kind: Kind, track: MediaStreamTrack | null): void {
    this.tracks.peek()[kind]?.stop();
    if (track) track.onended = () => this.#use(kind, null); // the device was unplugged
    this.tracks.value = { ...this.tracks.peek(), [kind]: track };
    for (const link of this.links.peek()) link.send(this.tracks.peek());
  }

  #linkTo(seat: Seat): Link | undefined {
    return this.links.peek().find((link) => seatId(link.seat) === seatId(seat));
  }

  #open(seat: Seat): Link {
    const link = new Link(seat, this.tracks.peek());
    const offer = async () =>
      this.#say("offer", seatId(seat), await link.offer(await iceServers()));
    if (byArrival(seat, this.seat) < 0) this.#negotiate(link, offer);
    return link;
  }

  #negotiate(link: Link, step: () => Promise<void>): void {
    step().catch((error) => {
      if (link.state.peek() === "connecting") notifyError(error);
      link.end("failed");
    });
  }

  async #say(type: CallSignal["type"], to = "", sdp = ""): Promise<void> {
    const { sinceMs, starter, isVideo } = this.seat;
    if (!this.#hasEnded) await this.#send({ type, sinceMs, starter, isVideo, to, sdp });
  }
}

/** The STUN and TURN servers of the node's operator, with fresh credentials. */
export async function iceServers(): Promise<RTCIceServer[]> {
  return (await queries.calls.iceServers(api)).servers;
}
