// A joint address with the coin, as one listed endpoint and the wallet show it.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { OtherChain, SwapRunner } from "../../src/crosschain/index.ts";
import type { Action } from "../../src/index.ts";
import { DAY_MS, newJournal, share, lock as taken, terms } from "./withdrawal.ts";

const PAID = { coin: terms.payment + terms.gas, nonce: 0, finalNonce: 0 };
const SWEPT = { coin: 0n, nonce: 1, finalNonce: 0 };
const FINAL = { ...SWEPT, finalNonce: 1 };

function scene({ mock }: TestContext) {
  const lock = { ...taken, terms: { ...terms, asset: "" } };
  const state = { ...PAID, price: 1n, walletChain: 8453, isRefusing: false };
  const sent = new Set<unknown>();
  const answer = ({ method, params }: { method: string; params: unknown[] }, chainId: number) => {
    if (method === "eth_sendRawTransaction") sent.add("sweep");
    if (method === "eth_estimateGas" && state.isRefusing) throw new Error("execution reverted");
    const number = {
      eth_chainId: chainId,
      eth_getBalance: state.coin,
      eth_getTransactionCount: params[1] === "finalized" ? state.finalNonce : state.nonce,
      eth_estimateGas: 21_000,
      eth_gasPrice: state.price,
    }[method];
    return `0x${(number ?? 0).toString(16)}`;
  };
  mock.method(globalThis, "fetch", async (_: unknown, { body }: { body: string }) =>
    Response.json({ result: answer(JSON.parse(body), 8453) }),
  );
  const wallet = { request: async (call: never) => answer(call, state.walletChain) };
  const settings = { id: 8453, endpoints: ["http://endpoint.invalid"], confirmations: null };
  const chain = new OtherChain(settings as never, wallet as never);
  const seen = { lock, timeMs: terms.expiresMs };
  const nodes = { look: async () => seen, changeNode: () => {} };
  const runner = new SwapRunner(share, newJournal(), nodes as never, chain);
  const trader = {
    submit: ([[, , step]]: [Action]) => sent.add(step),
    outcome: () => ({ rejections: [] }),
  };
  /** What a step sends and needs after these changes. */
  const after = async (changes: Partial<typeof state>) => {
    Object.assign(state, changes);
    sent.clear();
    const { need } = await runner.step(trader as never);
    return [...sent, ...(need ? [need] : [])].join();
  };
  return { state, seen, chain, after };
}

test("a reorganised sweep is repeated, and only a final one closes the lock", async (context) => {
  const { seen, after } = scene(context);
  seen.lock.decision = "confirmed";
  const moves = [await after(PAID), await after(SWEPT), await after(PAID), await after(FINAL)];
  assert.deepEqual(moves, ["sweep", "", "sweep", "close"]);
});

test("one endpoint does not make a sweep final", async (context) => {
  const { seen, after } = scene(context);
  seen.lock.decision = "confirmed";
  await after(SWEPT);
  assert.equal(await after({ ...FINAL, walletChain: 1 }), "");
});

test("one endpoint does not set the fee of a late payment's sweep", async (context) => {
  const { after } = scene(context);
  await after({ coin: 0n });
  assert.equal(await after({ ...PAID, price: terms.payment / 30_000n, walletChain: 1 }), "chain");
});

test("a sweep of dust does not end the wait for the payment", async (context) => {
  const { after } = scene(context);
  const moves = [await after({ coin: 10n ** 6n }), await after(FINAL)];
  assert.deepEqual(moves, ["sweep", ""]);
});

test("that wait ends by signed time, not by the machine's clock", async (context) => {
  const { seen, after } = scene(context);
  context.mock.method(Date, "now", () => terms.expiresMs + 8 * DAY_MS);
  assert.equal(await after({ coin: 0n }), "");
  seen.timeMs = Date.now();
  assert.equal(await after({}), "close");
});

test("a payment of the coin is not final if its receiver refuses it", async (context) => {
  const { state, seen, chain } = scene(context);
  assert.equal(await chain.payment(seen.lock), "final");
  state.isRefusing = true;
  assert.equal(await chain.payment(seen.lock), "unknown");
});
