// Privacy scores are those of Python: tests/features/funds/score/vectors.py.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Api } from "../../src/api.ts";
import { hex, unhex } from "../../src/codec.ts";
import { Scorer } from "../../src/funds/score.ts";
import { outflowOf } from "../../src/funds/trail.ts";
import { decodeEntry, type Entry } from "../../src/notes/entries.ts";
import { loadKernel } from "../../src/proving/index.ts";
import vectors from "./vectors.json" with { type: "json" };

await loadKernel();
const ENTRIES = vectors.entries.map(unhex).map(decodeEntry);
const api = { get: async () => vectors.owners } as unknown as Api;

function scoreBefore(entry: Entry, scorer: Scorer) {
  if (entry.kind === "shielding") return scorer.ticket(entry.token, entry.units, 50);
  assert(entry.kind === "spending");
  if (!entry.fund) return scorer.withdrawal(outflowOf(entry), hex(entry.recipient), entry.timeMs);
  if (entry.token === entry.fund) return scorer.redemption(entry.fund, entry.out, entry.timeMs);
  return entry.proceeds.length ? scorer.purchase(scorer.trail.outflows(entry), entry.timeMs) : null;
}

test("each step of each wallet has the score that Python gives it", async () => {
  for (const { own, scores } of vectors.wallets) {
    const [scorer, found] = [new Scorer(), [] as unknown[]];
    await scorer.trail.owners.update(api);
    for (const [number, entry] of ENTRIES.entries()) {
      if (own.includes(number)) found.push(scoreBefore(entry, scorer));
      scorer.read(entry, own.includes(number));
    }
    assert.deepEqual(found, scores);
  }
});
