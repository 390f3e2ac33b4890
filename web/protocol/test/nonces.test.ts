import assert from "node:assert/strict";
import { test } from "node:test";
import { Nonces } from "../src/nonces.ts";
import { Records, type Shared } from "../src/trust/records.ts";

function tabs(count: number, stored: string | null = null): Nonces[] {
  let value = stored;
  const shared: Shared = {
    getItem: () => value,
    setItem: (_, text) => {
      value = text;
    },
  };
  return Array.from({ length: count }, () => {
    const nonces = new Nonces("key", new Records(shared));
    nonces.learn(40);
    return nonces;
  });
}

test("tabs take rising nonces in turn, close enough for the exchange's window", async () => {
  const all = tabs(20);
  const taken = await Promise.all([...all, ...all, ...all].map((tab) => tab.take()));
  const gaps = taken.map((nonce, at) => nonce - (taken[at - 1] ?? 39));
  assert.ok(Math.min(...gaps) >= 1 && Math.max(...gaps) <= 16, String(gaps));
});

test("nonsense in the storage is passed over", async () => {
  for (const stored of ["junk", "1e99", "99999999", "-5", "41.5"]) {
    const nonce = (await tabs(1, stored)[0]?.take()) ?? 0;
    assert.ok(nonce >= 40 && nonce < 56, stored);
  }
});

test("a fence in one tab overtakes what another has signed", async () => {
  const [one, other] = tabs(2) as [Nonces, Nonces];
  const early = await one.take();
  assert.equal(one.isFenced(early), false);
  const fence = await other.takeFence();
  assert.equal(one.isFenced(early), true);
  assert.ok((await one.take()) > fence);
});
