// The same bytes and moves as Python; tests/page/crosschain/vectors.py makes them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { transfer } from "../../src/crosschain/chain.ts";
import { offersFor, quotesFor } from "../../src/crosschain/index.ts";
import { readLock } from "../../src/crosschain/locks.ts";
import { nextMove } from "../../src/crosschain/policy.ts";
import { refusalReason, verifiedLock } from "../../src/crosschain/proofs.ts";
import {
  decode,
  encode,
  encoders,
  firstSet,
  hex,
  type LockProofView,
  readGenesis,
  type SolverList,
  unhex,
  type Value,
} from "../../src/index.ts";
import shared from "../vectors.json" with { type: "json" };
import vectors from "./vectors.json" with { type: "json" };
import { lock, network, share, terms, wallet } from "./withdrawal.ts";

test("a wallet gives Python's share, request, step and take", async () => {
  assert.equal(await share.request(wallet, 31_337, vectors.token), vectors.request);
  assert.equal(hex(encode(share.step(lock, "confirm"))), vectors.actions.StepLock);
  assert.equal(hex(encode(share.take())), vectors.actions.TakeLock);
});

test("the generated encoders write a solver's actions", () => {
  const { setSolverBond, publishQuotes, openLock } = encoders;
  for (const [at, encoder] of [setSolverBond, publishQuotes, openLock].entries()) {
    const record = decode(unhex(Object.values(vectors.actions)[at] ?? "")) as Value[];
    assert.deepEqual(Reflect.apply(encoder, null, record.slice(1)), record);
  }
});

test("a lock with other terms or another point is not the share's", () => {
  assert(share.isOf(lock));
  assert(!share.isOf({ ...lock, terms: { ...terms, payment: 1n } }));
  assert(!share.isOf({ ...lock, points: { ...lock.points, owner: lock.points.payer } }));
});

test("the joint key signs Python's sweeps, and only with the solver's share", () => {
  for (const [asset, raw] of Object.entries(vectors.sweeps)) {
    const call = transfer(asset, terms.address, terms.payment);
    const fields = { chainId: 8453, nonce: 1n, gas: 60_000n, gasPrice: 10n ** 9n, ...call };
    assert.equal(share.signJointly(lock, fields).toLowerCase(), raw);
    assert.throws(() => share.signJointly({ ...lock, share: network }, fields));
  }
});

test("a proof counts only with its lock, its place and its signatures", () => {
  const validators = firstSet(readGenesis(shared.networks[1]?.genesis).genesis);
  const verify = (changes: object) =>
    verifiedLock({ ...vectors.proof, ...changes } as LockProofView, validators, network);
  assert.deepEqual(verify({}), { lock, clockMs: 77, timeMs: 2 ** 41 });
  const [record, state] = [
    Object.keys(vectors.moves.locks)[1],
    { ...vectors.proof.state, epoch: 9 },
  ];
  for (const wrong of [{ record }, { index: 17 }, { path: [] }, { state }]) {
    assert.throws(() => verify(wrong), /signed/);
  }
});

test("a refusal counts only with the solver's signature", () => {
  assert.equal(refusalReason(vectors.refusal, share, network), "stock");
  assert.equal(refusalReason(vectors.refusal, share, terms.salt), "");
});

test("quotes give Python's amounts, unless they are expired, forged or for another asset", () => {
  const list = {
    time_ms: 8,
    solvers: [{ address: terms.solver, sheet: vectors.sheet }],
  } as SolverList;
  for (const [sent, expected] of Object.entries(vectors.received)) {
    const received = (["deposit", "withdrawal"] as const).map((direction) => {
      const [best] = offersFor(quotesFor({ ...terms, direction }, list, network), BigInt(sent));
      return `${best?.received ?? 0}`;
    });
    assert.deepEqual(received, expected);
  }
  assert.deepEqual(quotesFor(terms, { ...list, time_ms: 9 }, network), []);
  assert.deepEqual(quotesFor(terms, list, terms.salt), []);
  assert.deepEqual(quotesFor({ ...terms, asset: "" }, list, network), []);
});

test("each move is Python's", () => {
  for (const [record, expected] of Object.entries(vectors.moves.locks)) {
    const one = readLock(unhex(record));
    let moves = "";
    for (const [clockMs = 0, timeMs = 0, ageMs = 0] of vectors.moves.times)
      for (const side of ["owner", "payer"] as const)
        for (const payment of ["unknown", "missing", "short", "pending", "final"] as const)
          for (const paying of ["unknown", "unsigned", "signed", "declined"] as const)
            for (const backsOut of [false, true]) {
              const seen = { clockMs, timeMs, ageMs, payment, paying, backsOut };
              moves += nextMove(one, side, seen).slice(0, 2);
            }
    assert.equal(moves, expected);
  }
});
