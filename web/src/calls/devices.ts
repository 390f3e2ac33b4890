// The microphone and the camera.

import type { Kind } from "./link.ts";
import { hasText, t } from "./texts.ts";

/** A browser encodes its video once for each other person, so it is small. */
const WANTED = {
  audio: true,
  video: { width: 640, height: 360, frameRate: 20, facingMode: "user" },
};

/** Browsers give their devices only to pages on https or localhost. */
export function canCall(): boolean {
  return "mediaDevices" in navigator && "RTCPeerConnection" in window;
}

/** Turns a device on. An error says what to do about it. */
export async function capture(kind: Kind): Promise<MediaStreamTrack | null> {
  try {
    const stream = await navigator.mediaDevices.getUserMedia({ [kind]: WANTED[kind] });
    return stream.getTracks()[0] ?? null;
  } catch (cause) {
    const [key, device] = [`calls.device.${Object(cause).name}`, t(`calls.${kind}`)];
    throw new Error(t(hasText(key) ? key : "calls.device.busy", { device }), { cause });
  }
}
