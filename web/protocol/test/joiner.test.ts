import assert from "node:assert/strict";
import { test } from "node:test";
import { type Action, cancel, fence, place, together } from "../src/actions.ts";
import { type Call, type Intent, Joiner } from "../src/joining/joiner.ts";
import { Refused } from "../src/refused.ts";

const ORDER = place({ market: 0, side: "buy", price: 1, size: 1 });

/** A joiner that notes the account and size of each envelope, and fails those with `ORDER`. */
function joining(error?: Refused) {
  const sent: string[] = [];
  const needSeal = (actions: readonly Action[]) => actions.includes(ORDER);
  const send = async ({ account, actions }: Call) => {
    sent.push(account + actions.length);
    if (error && needSeal(actions)) throw error;
    return { envelope: "", signature: null };
  };
  const joiner = new Joiner({ send, needSeal }, 0);
  const submit = (action: Action, account = "a") =>
    joiner.submit({ account, actions: [action], onSigned: () => {} });
  return { sent, submit };
}

test("calls join within their account, and pass none that travels alone", async () => {
  const { sent, submit } = joining();
  const calls = [submit(ORDER), submit(ORDER, "b"), submit(ORDER), submit(together())];
  await Promise.all([...calls, ...Array.from({ length: 65 }, () => submit(ORDER))]);
  assert.deepEqual(sent, ["a2", "b1", "a1", "a64", "a1"]);
});

test("a cancel goes on if the order beside it has no bond", async () => {
  const { submit } = joining(new Refused("E237", "", ""));
  await Promise.all([assert.rejects(submit(ORDER), { code: "E237" }), submit(cancel(0, 1))]);
});

test("an exit that goes on alone has the nonce of the envelope that was refused", async () => {
  const nonces: number[] = [];
  const needSeal = (actions: readonly Action[]) => actions.includes(ORDER);
  const send = async ({ actions }: Call, intent: Intent) => {
    intent.nonce ??= nonces.length;
    nonces.push(intent.nonce);
    if (needSeal(actions)) throw new Refused("E237", "", "");
    return { envelope: "", signature: null };
  };
  const joiner = new Joiner({ send, needSeal }, 0);
  const exit = place({ market: 3, side: "sell", price: 1, size: 1, reduceOnly: true });
  await Promise.allSettled(
    [ORDER, exit].map((one) => joiner.submit({ account: "a", actions: [one], onSigned: () => {} })),
  );
  assert.deepEqual(nonces, [0, 0]);
});

test("an error in doubt names the caller's part", async () => {
  const { submit } = joining(Object.assign(new Refused("E446", "", ""), { isInDoubt: true }));
  const rejects = (first: number) => assert.rejects(submit(ORDER), { part: { first, count: 1 } });
  await Promise.all([0, 1].map(rejects));
});

test("a fence drops the orders that wait", async () => {
  const { submit } = joining();
  await Promise.all([assert.rejects(submit(ORDER), { code: "E866" }), submit(fence())]);
});

test("a cancel is dropped neither for a fence nor for its age", async (context) => {
  let nowMs = 0;
  context.mock.method(performance, "now", () => nowMs);
  const { sent, submit } = joining();
  const calls = [submit(together()), submit(cancel(0, 1), "b"), submit(fence())];
  const stale = assert.rejects(submit(ORDER), { code: "E866" });
  nowMs = 60_000;
  await Promise.all([...calls, stale]);
  assert.deepEqual(sent, ["a1", "b1", "a1"]);
});

test("orders leave room for cancels", async () => {
  const { submit } = joining();
  const orders = Array.from({ length: 4_096 }, () => submit(ORDER));
  const refused = assert.rejects(submit(ORDER), { code: "E866" });
  await Promise.all([...orders, refused, submit(cancel(0, 1))]);
});
