// The wallet plans, drafts and finds what Python does: tests/page/notes/vectors.py.

import assert from "node:assert/strict";
import { test } from "node:test";
import { bigEndian, concat, encode, hex, unhex } from "../../src/codec.ts";
import { archive, archived } from "../../src/notes/archive.ts";
import { attemptAt, type Prove } from "../../src/notes/drafts.ts";
import * as notes from "../../src/notes/index.ts";
import { costOf, nextStep } from "../../src/notes/orders.ts";
import { forPayment, forWithdrawal, largestFirst, most } from "../../src/notes/planning.ts";
import { NO_SCAN, scanned } from "../../src/notes/scanning.ts";
import { decrypt, encrypt } from "../../src/notes/storage.ts";
import { witness } from "../../src/notes/tree.ts";
import { toWord } from "../../src/proving/index.ts";
import { shield } from "../../src/views/encoders.ts";
import type { FundView, LoansView } from "../../src/views.ts";
import vectors from "./vectors.json" with { type: "json" };

await notes.loadKernel();

const [SPENDING = "", VIEWING = "", ADDRESS = "", BOB = ""] = vectors.texts;
const KEY = notes.SpendingKey.parse(SPENDING);
const WIRES = vectors.entries.map(unhex);
const WHOLE = await scanned(KEY, NO_SCAN, WIRES);
const [index, ...prices] = vectors.quote;
const TERMS = {
  fees: [0, 1].map((token) => ({ token, units: 2n })),
  loans: {
    lenders: { index, value: 1, supply: 1 },
    pledges: prices.map((price) => ({ price, is_good: true })),
  } as LoansView,
};

function revived(order: object): notes.Order {
  return JSON.parse(JSON.stringify(order), (_, value) => {
    if (typeof value !== "string") return value;
    if (value.startsWith("0x")) return unhex(value);
    return /^\d+n$/.test(value) ? BigInt(value.slice(0, -1)) : value;
  });
}

test("a key has Python's texts, and shields as Python does", () => {
  assert.deepEqual(
    [KEY.text(), KEY.viewingText(), notes.addressText(KEY.address)],
    [SPENDING, VIEWING, ADDRESS],
  );
  assert.equal(
    hex(encode(shield(0, 5, ...notes.sealShielding(KEY, new Uint8Array(16))))),
    vectors.shield,
  );
});

test("a text may be broken or among remarks, and a wrong one is not repeated", () => {
  for (const text of [
    `Mine: ${ADDRESS}. Thanks`,
    `"${ADDRESS.slice(0, 40)}\n> ${ADDRESS.slice(40)}"`,
  ]) {
    assert.equal(notes.addressText(notes.readAddress(text)), ADDRESS);
  }
  const nobody = notes.addressText([KEY.address[0], new Uint8Array(32)]);
  for (const text of ["", SPENDING, VIEWING, ADDRESS.slice(0, -1), `${ADDRESS} ${BOB}`, nobody]) {
    assert.throws(() => notes.readAddress(text), { code: "E170", message: /^[a-z ,]+$/ });
  }
});

test("phrases and EVM keys are told from spending keys", () => {
  const texts = [
    "zoo ".repeat(12),
    `outcry ${" 1 abandon  ".repeat(24)}`,
    "ab".repeat(32),
    SPENDING,
  ];
  assert.deepEqual(texts.map(notes.isAccountSecret), [true, true, true, false]);
});

test("each step has Python's action, from a scan that was stored in between", async () => {
  const relayer = { account: new Uint8Array(20).fill(67), lastValid: 100 };
  const prove: Prove = async ({ context }) => concat(Array(4).fill(toWord(context)));
  let scan = NO_SCAN;
  for (const step of vectors.steps) {
    scan = await scanned(KEY, scan, WIRES.slice(scan.entries, step.entries));
    scan = decrypt(KEY.reading, encrypt(KEY.reading, scan)) as notes.Scan;
    const [order, entropy] = [revived(step.order), () => unhex(step.seeds.pop() ?? "")];
    const setting = { key: KEY, scan, network: new Uint8Array(32).fill(78), relayer, entropy };
    const { action, leaf } = await attemptAt(
      setting,
      order,
      nextStep(order, order.size, { ...scan, ...TERMS }),
      prove,
    );
    assert.equal(hex(encode(action)), step.action, order.kind);
    assert.match(
      WHOLE.history.find((moved) => moved.leaf === leaf)?.kind ?? "",
      RegExp(`^(${order.kind}|merge)$`),
    );
  }
});

test("a scan of one entry at a time has Python's notes and paths", async () => {
  let scan = NO_SCAN;
  for (const wire of WIRES) scan = await scanned(KEY, scan, [wire]);
  const found = scan.notes.map(({ place, token, units, origin, nullifier }) => {
    const path = witness(scan.tree, place)
      .path.flat()
      .reduce((sum, node) => sum + node);
    return [
      place,
      token,
      `${units}n`,
      hex(bigEndian(origin, 20)),
      hex(toWord(nullifier)),
      `${path}n`,
    ];
  });
  assert.deepEqual(found, vectors.notes);
});

test("the history adds up to the balances, and has payee and memos", () => {
  assert.deepEqual(
    notes.sums(WHOLE.history.flatMap(({ changes }) => changes)),
    notes.sums(WHOLE.notes),
  );
  const told = WHOLE.history
    .filter(({ memo }) => memo)
    .map(({ kind, party, memo }) => [kind, party, memo]);
  assert.deepEqual(told, [
    ["pay", BOB, "für dich"],
    ["receive", undefined, "back"],
  ]);
});

test("notes are chosen as in Python", () => {
  for (const { held, units, plans, most: limit } of vectors.choices) {
    const coins = held.map(([size = 0, origin = 0], place) => ({
      place,
      token: 0,
      units: BigInt(size),
      origin: BigInt(origin),
    }));
    const sorted = largestFirst(coins, 0);
    const found = [forPayment, forWithdrawal].map((choose) => {
      const places = choose(sorted, BigInt(units), 2n)?.map(({ place }) => place);
      return places ? [Math.max(1, places.length - 1), ...places.slice(0, 2)] : null;
    });
    assert.deepEqual([found, most(sorted, 2n)], [plans, BigInt(limit)]);
  }
});

test("a cost counts the standard parts of a loan, and refuses what the notes do not cover", () => {
  const loan = { token: 0, position: 1, dollar: 10n ** 6n, size: 8_000n * 10n ** 6n };
  const means = { ...WHOLE, ...TERMS };
  assert.deepEqual(costOf({ kind: "borrow", ...loan }, means).fees, [{ token: 0, units: 6n }]);
  assert.throws(() => costOf({ kind: "repay", ...loan }, means), { code: "E190" });
});

test("shares cost what they cost in Python", () => {
  for (const { view, cost } of vectors.costs) {
    const pairs = [notes.sharesCost, notes.offerFor].map((price) =>
      price(view as unknown as FundView, 10n ** 9n),
    );
    assert.deepEqual(pairs.flatMap(Object.values), cost.map(BigInt));
  }
});

test("tabs that store overlapping parts of the log leave all of it", async () => {
  const records = new Map<string, Uint8Array>();
  const store: Omit<notes.Store, "put"> = {
    get: async (name) => records.get(name),
    swap: async (name, expected, value) =>
      records.get(name) === expected && !!records.set(name, value),
  };
  const holdings = { store, network: { id: "" } } as notes.Holdings;
  const times = Array.from({ length: 1_200 }, (_, at) => at);
  const keep = (first: number, end: number) =>
    archive(
      holdings,
      first,
      times.slice(first, end).map((time) => encode([8, time])),
    );
  await Promise.all([keep(0, 700), keep(0, 3)]);
  await Promise.all([keep(3, 600), keep(700, 1_200)]);
  const found = [];
  for await (const { timeMs } of archived(holdings, 2, 1_100)) found.push(timeMs);
  assert.deepEqual(found, times.slice(2, 1_100));
});
