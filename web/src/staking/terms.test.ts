import assert from "node:assert/strict";
import { test } from "node:test";
import type { StakingView, Token, ValidatorStakeView } from "@outcry/protocol";
import { type Change, mistakeIn, termsOf, warningsAbout } from "./terms.ts";

const XOM = { symbol: "XOM", decimals: 1 } as Token;
const VIEW = { delegation_min: 100, unbonding_ms: 5_000, unbonding_epochs: 4 } as StakingView;
const SOUND = { status: "candidate", backs_voter: true, commission_ppm: 100_000 };

const mistake = (change: Change, units: bigint | null, delegated: bigint) =>
  mistakeIn(change, units, { free: 500n, delegated }, termsOf(VIEW, XOM, 1));
const warnings = (fields: object) =>
  warningsAbout({ ...SOUND, ...fields } as ValidatorStakeView).join(" ");

test("unbonding lasts for its time or its epochs, whichever is longer", () => {
  assert.equal(termsOf(VIEW, XOM, 1_000).unbondingMs, 5_000);
  assert.equal(termsOf(VIEW, XOM, 2_000).unbondingMs, 8_000);
});

test("the minimum applies to the whole delegation", () => {
  assert.match(mistake("delegate", 99n, 0n), /at least 10 XOM/);
  assert.equal(mistake("delegate", 100n, 0n), "");
  assert.equal(mistake("delegate", 1n, 100n), "");
});

test("unbonding leaves the minimum or nothing", () => {
  assert.equal(mistake("unbond", 50n, 150n), "");
  assert.match(mistake("unbond", 51n, 150n), /at least 10 XOM/);
  assert.equal(mistake("unbond", 95n, 95n), "");
});

test("an amount cannot exceed what is free or delegated", () => {
  assert.match(mistake("delegate", 501n, 900n), /50 XOM/);
  assert.match(mistake("unbond", 151n, 150n), /15 XOM/);
});

test("zero is refused, because the exchange would unbond everything", () => {
  for (const units of [0n, -1n, null]) assert.match(mistake("unbond", units, 150n), /above 0/);
});

test("a validator whose stake earns nothing has a warning", () => {
  assert.equal(warnings({}), "");
  assert.match(warnings({ status: "jailed", backs_voter: false }), /jailed.*backs no voter/);
  assert.match(warnings({ status: "unbonding" }), /leaving/);
});

test("only a rising commission has a warning", () => {
  const to = (commission_ppm: number) => ({ pending_commission: { commission_ppm, from_ms: 0 } });
  assert.match(warnings(to(250_000)), /rises to 25.00%/);
  assert.equal(warnings(to(50_000)), "");
});
