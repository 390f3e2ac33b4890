// Whether an action was rejected, by the history that validators have signed. A node could say so
// of a payment that was made, and have it made twice.

import type { Api } from "../api.ts";
import { decode, hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import type { Network } from "../network.ts";
import { checkSigned, SIGNED_MS_MAX } from "../signed.ts";
import { Seals } from "../validators/seals.ts";
import type { EnvelopeView, SignedEventsView } from "../views.ts";

const ACTION_REJECTED = 2; // the event's tag

type Block = [height: unknown, time: unknown, ids: unknown, seen: unknown, events: unknown[][]];

/** For an envelope with one action. False if the node gives no valid proof. */
export function isProvenRejected(api: Api, network: Network, envelope: string): Promise<boolean> {
  const isRejection = ([tag, source]: unknown[]) =>
    tag === ACTION_REJECTED && hex(source as Uint8Array) === envelope;
  return signedEvents(api, network, envelope).then(
    (events) => events.some(isRejection),
    () => false,
  );
}

/** The events from an envelope's block up to a signed state. Throws unless they are proven. */
async function signedEvents(api: Api, network: Network, envelope: string): Promise<unknown[][]> {
  const { height } = await api.get<EnvelopeView>(`/v1/envelopes/${envelope}`);
  if (!height) return [];
  const path = `/v1/blocks/${height}/signed-events`;
  const view = await api.get<SignedEventsView>(path, {}, SIGNED_MS_MAX);
  const blocks = view.blocks.map(unhex);
  const history = blocks.reduce(
    (before, block) => digest("outcry/history/1", network.idBytes, before, block),
    unhex(view.history_before),
  );
  const validators = await Seals.of(api, network).validators();
  checkSigned({ ...view, proof: { ...view, history: hex(history) } }, validators, network.idBytes);
  return blocks.flatMap((block) => (decode(block) as Block)[4]);
}
