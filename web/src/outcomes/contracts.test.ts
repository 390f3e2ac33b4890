import assert from "node:assert/strict";
import { test } from "node:test";
import type { OutcomeBookView } from "@outcry/protocol";
import { bestOffer, bookOf, countIn, sumsOf, thresholdIn } from "./contracts.ts";

test("an ask for Yes is a bid for No", () => {
  assert.deepEqual(bookOf("no", { bids: [[55, 3]], asks: [[60, 7]] }), {
    bids: [{ price: 40, size: 7 }],
    asks: [{ price: 45, size: 3 }],
  });
});

test("the best offer is somebody else's", () => {
  const book: OutcomeBookView = {
    bids: [
      [55, 3],
      [50, 4],
    ],
    asks: [],
  };
  const saleOfNo = (remaining: number) => [{ answer: "no" as const, price: 45, remaining }];
  assert.equal(bestOffer("sell", "yes", book, saleOfNo(2)), 55);
  assert.equal(bestOffer("sell", "yes", book, saleOfNo(3)), 50);
  assert.equal(bestOffer("buy", "no", book, saleOfNo(3)), 50);
  assert.equal(bestOffer("buy", "yes", book, []), undefined);
});

test("the fee is rounded up, and a post-only order has none", () => {
  const terms = { contract_units: 100, taker_ppm: 1_000 };
  assert.deepEqual(sumsOf({ price: 40, size: 11 }, terms), { value: 440n, fee: 2n, payout: 1100n });
  assert.equal(sumsOf({ price: 40, size: 11, lifetime: "post_only" }, terms).fee, 0n);
});

test("prices and thresholds are read exactly or not at all", () => {
  const prices = ["0,4", "0.405", "1", "-0.4"].map((text) => countIn(text, 2, 99));
  assert.deepEqual(prices, [40, 0, 0, 0]);
  const texts = ["-2.5", "−0", "3", "2.55", "--1", "", "9".repeat(16)];
  const thresholds = texts.map((text) => thresholdIn(text, "0.1"));
  assert.deepEqual(thresholds, [-25, 0, 30, null, null, null, null]);
});
