// A sealed bundle: a sealed box of a fresh key, then the bundle encrypted with that key.

import type { Api } from "../api.ts";
import { unhex } from "../codec.ts";
import type { Network } from "../network.ts";
import { Seals } from "../validators/seals.ts";
import type { ListingView } from "../views.ts";
import type { ShopKey } from "./keys.ts";

const BOX_BYTES = 80;
const REVIEW_BOXES_MAX = 3;

/** Seal a bundle to the public key `reader`. */
export async function sealBundle(content: Blob, reader: string): Promise<Blob> {
  const { sodium, sealFile } = await ciphers();
  const { key, sealed } = await sealFile(content);
  try {
    return new Blob([sodium.crypto_box_seal(key, unhex(reader)).slice(), sealed]);
  } catch (cause) {
    throw new Error("the other side has named no valid key; ask in a message", { cause });
  }
}

/** The bundle that was sealed to a key. */
export async function openBundle(sealed: Blob, reader: ShopKey): Promise<Blob> {
  const { sodium, openFile } = await ciphers();
  const box = new Uint8Array(await sealed.slice(0, BOX_BYTES).arrayBuffer());
  try {
    const key = sodium.crypto_box_seal_open(box, unhex(reader.public), reader.secret);
    return await openFile(key, sealed.slice(BOX_BYTES));
  } catch (cause) {
    throw new Error("your shop key does not open this; ask in the private room", { cause });
  }
}

/** Seal a review's key to the strongest validators, but to none that the `reviewed` operates. */
export async function reviewBoxes(api: Api, network: Network, key: ShopKey, reviewed: string) {
  const [{ sodium }, { members }, { in_force }] = await Promise.all([
    ciphers(),
    Seals.of(api, network).validators(),
    api.get<ListingView>("/v1/validators"),
  ]);
  const partial = in_force.find(
    ({ operator }) => operator.toLowerCase() === reviewed.toLowerCase(),
  );
  return members
    .filter(({ place }) => place !== partial?.place)
    .sort((one, other) => other.power - one.power)
    .slice(0, REVIEW_BOXES_MAX)
    .map(({ sealing }) => sodium.crypto_box_seal(key.secret, sealing));
}

/** Load libsodium, which is large, and which browsing does not need. */
async function ciphers() {
  const { default: sodium } = await import("libsodium-wrappers-sumo");
  await sodium.ready;
  return { sodium, ...(await import("../private/files.ts")) };
}
