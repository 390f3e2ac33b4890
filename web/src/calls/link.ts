// The WebRTC connection to one other person in a call. It is negotiated once, with a sender for
// sound and one for video, so that muting and the camera need no further signal in the room.

import { signal } from "@preact/signals";
import type { Seat } from "./signals.ts";

const GATHER_MS_MAX = 4_000; // candidates that take longer are left out
// Offer and answer each wait for a proof of work, and may take the minute for which they are valid.
// If there is no route between the two, the browser reports that sooner.
const CONNECT_MS_MAX = 120_000; // longer: the link has failed
const CODECS = /\/(opus|vp8|rtx)$/i; // every browser has them; all others would not fit a message
const KINDS = ["audio", "video"] as const;

export type Kind = (typeof KINDS)[number];
/** What this browser sends: null while it is muted, or the camera is off. */
export type Tracks = Record<Kind, MediaStreamTrack | null>;
export type LinkState = "connecting" | "connected" | "interrupted" | "failed" | "closed";

export class Link {
  readonly seat: Seat;
  readonly state = signal<LinkState>("connecting");
  readonly received = signal<Tracks>({ audio: null, video: null });
  /** Which kinds the other side says that it sends. */
  readonly isSending = signal({ audio: true, video: false });
  readonly #connection = new RTCPeerConnection({ bundlePolicy: "max-bundle" });
  readonly #channel = this.#connection.createDataChannel("sending", { negotiated: true, id: 0 });
  readonly #deadline = setTimeout(() => this.end("failed"), CONNECT_MS_MAX);
  #tracks: Tracks;
  #hasHeard = false;

  constructor(seat: Seat, tracks: Tracks) {
    this.seat = seat;
    this.#tracks = tracks;
    this.#connection.ontrack = ({ track }) => {
      this.received.value = { ...this.received.peek(), [track.kind]: track };
    };
    this.#connection.onconnectionstatechange = () => this.#follow();
    this.#channel.onopen = () => this.send(this.#tracks);
    this.#channel.onclose = () => this.end("closed");
    this.#channel.onmessage = ({ data }) => {
      const kinds = String(data).split(",", KINDS.length);
      this.isSending.value = { audio: kinds.includes("audio"), video: kinds.includes("video") };
    };
  }

  /** This side's offer, with all its candidates. */
  offer(servers: RTCIceServer[]): Promise<string> {
    for (const kind of KINDS) {
      const codecs = RTCRtpReceiver.getCapabilities(kind)?.codecs ?? [];
      const common = codecs.filter(({ mimeType }) => CODECS.test(mimeType));
      this.#connection.addTransceiver(kind).setCodecPreferences?.(common);
    }
    return this.describe(servers);
  }

  /** Takes the other side's description. False if it had one already. */
  async hear(type: "offer" | "answer", sdp: string): Promise<boolean> {
    if (this.#hasHeard) return false;
    this.#hasHeard = true;
    await this.#connection.setRemoteDescription({ type, sdp });
    return true;
  }

  /** This side's description, with all its candidates: after hearing an offer, the answer. */
  async describe(iceServers: RTCIceServer[]): Promise<string> {
    const connection = this.#connection;
    connection.setConfiguration({ ...connection.getConfiguration(), iceServers });
    for (const kind of KINDS) {
      const transceiver = this.#transceiver(kind);
      if (transceiver) transceiver.direction = "sendrecv";
    }
    const gathered = new Promise((done) => {
      connection.onicecandidate = ({ candidate }) => candidate ?? done(null);
      setTimeout(done, GATHER_MS_MAX);
    });
    await Promise.all([connection.setLocalDescription(), gathered]);
    return connection.localDescription?.sdp ?? "";
  }

  /** Sends these tracks from now on, or as soon as it is connected. */
  send(tracks: Tracks): void {
    this.#tracks = tracks;
    if (this.#channel.readyState !== "open") return;
    for (const kind of KINDS) {
      const sender = this.#transceiver(kind)?.sender;
      sender?.replaceTrack(tracks[kind]).catch(() => this.end("failed"));
    }
    this.#channel.send(KINDS.filter((kind) => tracks[kind]).join());
  }

  end(state: "failed" | "closed"): void {
    if (this.#connection.signalingState === "closed") return;
    clearTimeout(this.#deadline);
    this.#connection.close();
    this.state.value = state;
  }

  #transceiver(kind: Kind): RTCRtpTransceiver | undefined {
    return this.#connection.getTransceivers().find(({ receiver }) => receiver.track.kind === kind);
  }

  #follow(): void {
    const { connectionState } = this.#connection;
    if (connectionState === "failed") this.end("failed");
    if (connectionState === "disconnected") this.state.value = "interrupted";
    if (connectionState === "connected") {
      clearTimeout(this.#deadline);
      this.state.value = "connected";
    }
  }
}
