// A withdrawal whose node hides its lock or replays old states, and whose machine has a wrong clock.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { SwapNodes, SwapRunner } from "../../src/crosschain/index.ts";
import { firstSet, readGenesis } from "../../src/index.ts";
import { Seals } from "../../src/validators/seals.ts";
import shared from "../vectors.json" with { type: "json" };
import vectors from "./vectors.json" with { type: "json" };
import { DAY_MS, network, newJournal, share, terms } from "./withdrawal.ts";

const validators = firstSet(readGenesis(shared.networks[1]?.genesis).genesis);
const { expired, early, below, above } = vectors.gaps;

/** The machine's clock shows `lateMs` after the terms' expiry. */
function scene({ mock }: TestContext, lateMs: number) {
  const clock = { lateMs, passedMs: 0 };
  mock.method(Date, "now", () => terms.expiresMs + clock.lateMs + clock.passedMs);
  mock.method(performance, "now", () => clock.passedMs);
  mock.method(Seals, "of", () => ({ validators: async () => validators }));
  const node = { lock: null as object | null, gap: expired, refusal: "", isLeft: false };
  const told = () => ({ ...node, locks: [], clock: { time_ms: terms.expiresMs + 2_000 } });
  const get = async (path: string) =>
    path.endsWith("absence-proof") ? node.gap : path.endsWith("proof") ? node.lock : told();
  const api = { node: "", nodes: [], get, ask: get, demote: () => (node.isLeft = true) };
  const nodes = new SwapNodes(api as never, { idBytes: network } as never, share);
  const runner = new SwapRunner(share, newJournal(), nodes, null as never);
  const show = async (proof: object) => {
    node.lock = proof;
    const seen = await nodes.look();
    assert(seen.lock);
    return seen;
  };
  return { clock, node, show, step: () => runner.step(null) };
}

test("a proof of absence ends a request, even if the clock is behind", async (context) => {
  const { outcome, isOver } = await scene(context, -DAY_MS).step();
  assert.deepEqual([outcome, isOver], ["expired", true]);
});

for (const [name, gap] of Object.entries({
  "from before the expiry": early,
  "that ends with the lock": below,
  "that begins with the lock": above,
  "that is not in the state": { ...below, record: expired.record },
  "that is not signed": { ...expired, state: { ...expired.state, epoch: 9 } },
})) {
  test(`a gap ${name} ends no request`, async (context) => {
    const { node, step } = scene(context, 8 * DAY_MS);
    node.gap = gap;
    await assert.rejects(step(), { code: "E443" });
    assert(node.isLeft);
  });
}

test("a node has a minute to prove the absence", async (context) => {
  const { node, step } = scene(context, 59_000);
  node.gap = early;
  assert.deepEqual([(await step()).stage, node.isLeft], ["requested", false]);
});

test("a node whose answer is unreadable is left", async (context) => {
  const { node, step } = scene(context, 0);
  node.refusal = "0xc1";
  await assert.rejects(step());
  assert(node.isLeft);
});

test("an older state does not replace a newer one", async (context) => {
  const { show } = scene(context, 0);
  await show(vectors.proof);
  assert.equal((await show(vectors.older)).lock.status, "taken");
});

test("a replayed state ages while the clock is behind, and not by its correction", async (context) => {
  const { clock, node, show } = scene(context, -9 * DAY_MS);
  await show(vectors.proof);
  clock.passedMs = DAY_MS;
  assert.deepEqual([(await show(vectors.proof)).ageMs, node.isLeft], [DAY_MS, true]);
  clock.lateMs = 0;
  assert.equal((await show(vectors.proof)).ageMs, DAY_MS);
});
