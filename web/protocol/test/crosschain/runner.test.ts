// A deposit whose wallet rejects, fails or answers late, with a scripted chain and node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { KeyShare, type Lock, type SwapRecord, SwapRunner } from "../../src/crosschain/index.ts";
import { readLock } from "../../src/crosschain/locks.ts";
import type { Journal } from "../../src/crosschain/runner.ts";
import { type Action, encoders, unhex } from "../../src/index.ts";
import vectors from "./vectors.json" with { type: "json" };

function deposit(answer: () => Promise<unknown> = async () => {}) {
  const taken = readLock(unhex(vectors.proof.record));
  const terms = { ...taken.terms, direction: "deposit" } as const;
  const lock: Lock = { ...taken, terms, status: "open", share: null };
  const share = new KeyShare(terms.salt, terms, terms.salt);
  const record = { terms, paying: "unsigned" } as SwapRecord;
  const journal: Journal = async (change) => ({ ...Object.assign(record, change(record)) });
  const seen = { lock, clockMs: 5, timeMs: 0, ageMs: 0, payment: "missing" };
  const sent: unknown[] = [];
  const nodes = { look: async () => seen, changeNode: () => sent.push("next node") };
  const chain = {
    enter: async () => {},
    payment: async () => seen.payment,
    pay: () => sent.push("pay") && answer(),
  };
  const trader = {
    submit: ([[kind, , step]]: [Action]) =>
      sent.push(kind === encoders.KIND.takeLock ? "take" : step),
    outcome: () => ({ rejections: [] }),
  };
  const tab = () => new SwapRunner(share, journal, nodes as never, chain as never);
  const runner = tab();
  return { seen, sent, tab, step: () => runner.step(trader as never) };
}

test("two tabs ask for one payment", async () => {
  const { sent, tab, step } = deposit();
  assert.equal((await step()).need, "payment");
  await Promise.all([tab().pay(), tab().pay()]);
  assert.equal((await step()).need, undefined);
  assert.deepEqual(sent, ["pay"]);
});

for (const [name, code, payment, expected] of [
  ["a rejected payment returns the lock", 4001, "missing", ["pay", "return"]],
  ["a rejected payment that arrives all the same does not", 4001, "pending", ["pay"]],
  ["nor does one that cannot be looked for", 4001, "unknown", ["pay"]],
  ["a wallet's failure leads neither to a return nor to a second try", -32603, "missing", ["pay"]],
] as const) {
  test(name, async () => {
    const { seen, sent, tab, step } = deposit(() => Promise.reject({ code }));
    await assert.rejects(tab().pay());
    await tab().pay();
    Object.assign(seen, { payment, ageMs: 2 ** 42 });
    await step();
    assert.deepEqual(sent, expected);
  });
}

test("the lock is not returned while the wallet shows the payment", async () => {
  const { sent, tab, step } = deposit(() => tab().backOut().then(step));
  await tab().pay();
  assert.deepEqual(sent, ["pay"]);
});

test("an old state leads to no payment", async () => {
  const { seen, sent, tab, step } = deposit();
  seen.ageMs = 250;
  await tab().pay();
  await step();
  assert.deepEqual(sent, ["return"]);
});

test("a take that was sent is repeated through the next node, even late in the turn", async () => {
  const { seen, sent, step } = deposit();
  seen.lock.decision = "confirmed";
  await step();
  seen.clockMs = 8_000;
  await step();
  assert.deepEqual(sent, ["take", "next node", "take"]);
});

test("a take that may never have left is not repeated in the solver's turn", async () => {
  const { seen, sent, step } = deposit();
  seen.lock.decision = "confirmed";
  await step();
  for (const late of [{ ageMs: 8_000 }, { ageMs: 0, clockMs: 8_005 }]) {
    Object.assign(seen, late);
    await step();
  }
  assert.deepEqual(sent, ["take"]);
});
