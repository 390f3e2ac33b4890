// What browsers say to each other in a private room to set up a call: deflated JSON.
//
// Each message costs a stamp, and a room takes 120 a minute. So a description goes out once, with
// all its candidates. Each signal repeats its author's seat, so their order does not matter.

export const SIGNAL_BYTES_MAX = 2_700; // deflated; more does not fit into a message
const JSON_CHARACTERS_MAX = 32_768; // a longer signal is ignored
const TYPES = ["here", "offer", "answer", "leave"] as const;

/** An account's place in a call. It has one at most: a later `sinceMs` replaces an earlier one. */
export interface Seat {
  account: string;
  sinceMs: number;
  /** The account whose subscription counts. */
  starter: string;
  isVideo: boolean;
}

export interface CallSignal extends Omit<Seat, "account"> {
  type: (typeof TYPES)[number];
  /** For an offer or an answer: the `seatId` of its receiver, and the session description. */
  to: string;
  sdp: string;
}

export function seatId({ account, sinceMs }: Seat): string {
  return `${account}/${sinceMs}`;
}

/** Sorts seats by when they were taken. */
export function byArrival(left: Seat, right: Seat): number {
  return left.sinceMs - right.sinceMs || (left.account < right.account ? -1 : 1);
}

export async function packSignal(signal: CallSignal): Promise<Uint8Array> {
  const plain = new Blob([JSON.stringify(signal)]).stream();
  const packed = new Response(plain.pipeThrough(new CompressionStream("deflate")));
  return new Uint8Array(await packed.arrayBuffer());
}

/** The signal in a member's message, or null. The size of a message bounds it to 3 MB inflated. */
export async function readSignal(data: Uint8Array): Promise<CallSignal | null> {
  try {
    const packed = new Blob([data.slice()]).stream();
    const text = await new Response(packed.pipeThrough(new DecompressionStream("deflate"))).text();
    if (text.length > JSON_CHARACTERS_MAX) return null;
    const { type, sinceMs, starter, isVideo, to, sdp } = JSON.parse(text);
    const isValid =
      TYPES.includes(type) &&
      Number.isSafeInteger(sinceMs) &&
      typeof isVideo === "boolean" &&
      [starter, to, sdp].every((field) => typeof field === "string") &&
      /^0x[0-9a-f]{40}$/.test(starter);
    return isValid ? { type, sinceMs, starter, isVideo, to, sdp } : null;
  } catch {
    return null;
  }
}
