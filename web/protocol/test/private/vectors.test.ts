// The same bytes as Python; tests/page/private_vectors.py makes them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { hex, unhex } from "../../src/codec.ts";
import { cipherReady } from "../../src/private/cipher.ts";
import { Credentials } from "../../src/private/credentials.ts";
import { pack, unpack } from "../../src/private/layout.ts";
import { chatKeys } from "../../src/private/proofs.ts";
import { admitSealed, inboxOf, roomId, signSealed } from "../../src/private/rooms.ts";
import { CARD, idOf } from "../../src/private/shapes.ts";
import { findStamp } from "../../src/private/stamps.ts";
import { checkedAccount } from "../../src/trust/accounts.ts";
import type { SignedProofView } from "../../src/views.ts";
import vectors from "./vectors.json" with { type: "json" };

await cipherReady;

const { account, group, timeMs, signedProof } = vectors;
const [network, seed] = [unhex(vectors.network), unhex(vectors.seed)];
const me = new Credentials({ network, account, seed }, () => true);
const members = vectors.validators.map((key, place) => {
  return { place, name: "", consensus: unhex(key), sealing: new Uint8Array(), power: 1 };
});

function keysIn(told: Partial<SignedProofView>, whose = account) {
  return chatKeys(
    checkedAccount({ ...signedProof, ...told }, whose, { epoch: 3, members }, network),
  );
}

test("inboxes and messages are named as in Python", () => {
  assert.equal(roomId(inboxOf(network, me.key)), vectors.inbox);
  for (const [size, id] of Object.entries(vectors.ids)) {
    assert.equal(idOf(new Uint8Array(Number(size))), id);
  }
});

test("tickets and cards are signed as in Python", () => {
  const card = unpack(CARD, unhex(vectors.card));
  const again = me.signCard(group, { ...card, ticket: me.signTicket(group, account, 129) });
  assert.equal(hex(pack(CARD, again)), vectors.card);
  assert.throws(() => me.checkCard(group, { ...card, leaves: true }, timeMs), { code: "E805" });
});

test("a message is stamped and signed as in Python", async () => {
  const outgoing = { seed, payload: new Uint8Array(512), untilMs: timeMs + 1 };
  assert.equal(hex(await signSealed(network, outgoing, timeMs, findStamp)), vectors.sealed);
  const { stamp } = admitSealed(network, unhex(vectors.sealed));
  const unpaid = await signSealed(network, outgoing, timeMs, async () => stamp - 1);
  assert.throws(() => admitSealed(network, unpaid), { code: "E830" });
  assert.throws(() => admitSealed(seed, unhex(vectors.sealed)), { code: "E802" });
});

test("only an owner's own chat keys count", () => {
  assert.deepEqual(keysIn({}), new Map([[`0x${"01".repeat(32)}`, timeMs]]));
});

test("a node cannot add a key, or show those of another account", () => {
  const { proof, signatures } = signedProof;
  const content = proof.content.replace("01".repeat(32), "09".repeat(32));
  assert.throws(() => keysIn({ proof: { ...proof, content } }), /not in that state/);
  assert.throws(() => keysIn({ proof: { ...proof, index: 37 + 256 } }), /not in that state/);
  assert.throws(() => keysIn({ proof: { ...proof, history: proof.root } }), /another state/);
  assert.throws(() => keysIn({ signatures: signatures.slice(2) }), /another state/);
  assert.throws(() => keysIn({}, `0x${"62".repeat(20)}`), /another account/);
});
