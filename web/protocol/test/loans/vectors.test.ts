// Positions are found, followed and valued as in Python: tests/page/loan_vectors.py.

import assert from "node:assert/strict";
import { test } from "node:test";
import { encode } from "@msgpack/msgpack";
import type { Api } from "../../src/api.ts";
import { unhex } from "../../src/codec.ts";
import type { Query } from "../../src/endpoint.ts";
import { readGenesis } from "../../src/genesis.ts";
import * as cover from "../../src/loans/cover.ts";
import { type PositionEvent, readEntry } from "../../src/loans/entries.ts";
import { OwnPositions, ProvenLog, readViewingKey } from "../../src/loans/index.ts";
import { Network } from "../../src/network.ts";
import others from "../vectors.json" with { type: "json" };
import vectors from "./vectors.json" with { type: "json" };

const DOLLAR = 1_000_000n;
const [KEY = ""] = vectors.keys;
const WIRES = vectors.entries.map(unhex);
const [EARLY, WHOLE] = Object.values(vectors.signed);
const numbers = (text: string) => text.split(" ").map(BigInt);
const [index = 0n, ...prices] = numbers(vectors.quote);
const QUOTE = { index, prices };

function lines(own: OwnPositions): string {
  const each = own
    .all()
    .map(({ number, pledges, debt, place, liquidations, isExposed }) =>
      [number, ...pledges, debt, place, liquidations, Number(isExposed)].join(" "),
    );
  return each.join(" | ");
}

/** A log, and the only node that it can ask. */
function served(signed: unknown, wires = WIRES) {
  const node = { signed, wires, asked: [] as Query[] };
  const api = {
    node: "the node",
    nodes: ["the node"],
    demote() {},
    async review() {},
    get: async (path: string) =>
      path === "/v1/pool" ? { entries: node.wires.length } : node.signed,
    async bytes(_path: string, query: Query) {
      node.asked.push(query);
      return encode({ entries: node.wires.slice(Number(query.from)) });
    },
  };
  const founding = readGenesis(others.networks[1]?.genesis);
  const network = new Network(founding, { markets: [] }, { markets: [] });
  return { node, log: new ProvenLog(api as unknown as Api, network) };
}

test("after each entry, each key has the positions that Python finds", async () => {
  const readers = vectors.keys.map((text) => new OwnPositions(readViewingKey(text)));
  const events: PositionEvent[] = [];
  let place = 0;
  for (const [at, wire] of WIRES.entries()) {
    const reading = readEntry(wire, place);
    assert.ok(reading);
    events.push(...reading.events);
    place += reading.leaves;
    for (const reader of readers) await reader.readAll(events);
    assert.deepEqual(readers.map(lines), vectors.states[at], `entry ${at}`);
  }
});

test("a key may be quoted and broken into lines", () => {
  const secret = (text: string) => readViewingKey(text).secretFor(new Uint8Array(48));
  assert.equal(secret(` "${KEY.slice(0, 40)}\n> ${KEY.slice(40)}".`), secret(KEY));
});

test("what is no viewing key is refused, and not repeated", () => {
  const mistakes = [
    ["", "other"],
    [`0x${"ab".repeat(32)}`, "other"],
    [vectors.address, "address"],
    [vectors.address.replace("outcry_", "outcryview_"), "damaged"],
    [KEY.slice(0, -1), "damaged"],
    [KEY.repeat(100), "damaged"],
    [vectors.noScalar, "damaged"],
  ];
  for (const [text = "", mistake] of mistakes) {
    assert.throws(() => readViewingKey(text), {
      code: "E170",
      mistake,
      message: /^[\w ,;]{1,80}$/,
    });
  }
});

test("a log goes as far as it is signed, and is asked for in whole pages", async () => {
  const { node, log } = served(EARLY);
  await log.catchUp();
  assert.equal(log.entries, 10);
  node.signed = WHOLE;
  await Promise.all([log.catchUp(), log.catchUp()]);
  const own = new OwnPositions(readViewingKey(KEY));
  await own.readAll(log.events);
  assert.equal(lines(own), vectors.states.at(-1)?.[0]);
  assert.deepEqual(
    node.asked,
    [0, 10].map((from) => ({ from, limit: 2_000 })),
  );
});

test("nothing is taken of a log that validators have not signed", async () => {
  const cases: [unknown, Uint8Array[], RegExp][] = [
    [WHOLE, WIRES.toReversed(), /other entries/],
    [WHOLE, WIRES.slice(0, -1), /lacks entries/],
    [WHOLE, WIRES.with(3, Uint8Array.of(0xc1)), /does not prove/],
    [{ ...WHOLE, signatures: WHOLE?.signatures.slice(1) }, WIRES, /another state/],
    [{ ...WHOLE, proof: EARLY?.proof }, WIRES, /another state/],
    [vectors.later, [encode([99, 1_800_000_000_000])], /new kind of entry/],
  ];
  for (const [signed, wires, message] of cases) {
    const { node, log } = served(signed, wires);
    await assert.rejects(log.catchUp(), { message });
    assert.deepEqual([log.entries, log.events], [0, []]);
    Object.assign(node, { signed: WHOLE, wires: WIRES });
    await log.catchUp();
    assert.equal(log.entries, WIRES.length);
  }
});

test("other tasks run while many positions are tried", async () => {
  const watchKeyAndSalt = new Uint8Array(48);
  const events = Array(200).fill({ kind: "opened", place: 0, leaf: 1n, watchKeyAndSalt });
  const done: number[] = [];
  const reading = new OwnPositions(readViewingKey(KEY)).readAll(events, (count) =>
    done.push(count),
  );
  assert.equal(done.length, 1);
  assert.ok((done[0] ?? 0) < events.length);
  await reading;
});

test("health, limits and seizures are those of Python", () => {
  for (const { position, isGood, answers } of vectors.standings) {
    const [first = 0n, second = 0n, debt = 0n] = numbers(position);
    const [held, basis] = [{ pledges: [first, second], debt }, new cover.Basis(QUOTE, isGood)];
    const [health, ...rest] = answers.split(" ");
    assert.equal(cover.healthPercent(held, QUOTE), JSON.parse(health ?? ""), position);
    const found = [
      cover.owedUnits(debt, index),
      basis.borrowable(held, DOLLAR),
      basis.removable(held, 0),
      basis.removable(held, 1),
      basis.allowsRisk(held),
      basis.allowsRelief(held),
      ...cover.afterSeizure(held, QUOTE),
    ];
    assert.deepEqual(found.map(String), rest, position);
  }
});

test("loans are rounded as in Python", () => {
  for (const [units = 0n, index = 0n, shares] of vectors.roundings.map(numbers)) {
    assert.equal(cover.roundedShares(units, index, DOLLAR), shares);
  }
});

test("a position is weak just beyond the fall that it can bear", () => {
  const held = { pledges: [10n ** 7n, 10n ** 9n], debt: 3_000n * DOLLAR };
  const healthAfter = (ppm: number) => {
    const fallen = prices.map((price) => (price * BigInt(1_000_000 - ppm)) / 1_000_000n);
    return cover.healthPercent(held, { index, prices: fallen });
  };
  const fall = cover.fallPpm(held, QUOTE) ?? 0;
  assert.deepEqual([healthAfter(fall), healthAfter(fall + 1)], [100, 99]);
});
