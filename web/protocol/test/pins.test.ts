// What the trader is asked, and what is remembered of the answers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { listedIn } from "../src/checks.ts";
import * as outcry from "../src/index.ts";
import vectors from "./vectors.json" with { type: "json" };

const [DEVELOPMENT, REAL, OTHER_REAL] = [31_337, 1, 8_453];
const { genesis } = vectors.networks[0] ?? assert.fail();
const TERMS = { base: "ETH", quote: "USD", base_token: 2, quote_token: 0, tick_units: 5 };
const LATER = { ...TERMS, id: 9, symbol: "ETH-USD2", lot_units: 1_000 };

function storage(): outcry.Shared {
  const items = new Map<string, string>();
  return { getItem: (name) => items.get(name) ?? null, setItem: items.set.bind(items) };
}

/** The network as a node shows it to a page with this storage. */
function shown(stored: outcry.Shared, { chain_id = REAL, market = LATER, name = "ours" } = {}) {
  const founding = outcry.readGenesis({
    ...genesis,
    name,
    exchange: { ...genesis.exchange, chain_id },
  });
  const spot = { markets: [market as unknown as outcry.MarketView] };
  return new outcry.Network(founding, spot, { markets: [] }, stored);
}

function later(network: outcry.Network): outcry.Market {
  return network.markets.at(-1) ?? assert.fail();
}

test("a real network is asked for once, and a wrong id does not name it", async () => {
  const stored = storage();
  const { pins, id } = shown(stored);
  await assert.rejects(pins.requireNetwork(REAL), { code: "E575" });
  assert.throws(() => pins.name(shown(stored, { name: "theirs" }).id), { code: "E576" });
  pins.ask = async () => pins.name(id.slice(2).toUpperCase());
  await pins.requireNetwork(REAL);
  await shown(stored).pins.requireNetwork(REAL);
});

test("a genesis that claims a development chain gets no real money", async () => {
  const { pins } = shown(storage(), { chain_id: DEVELOPMENT });
  await pins.requireNetwork(DEVELOPMENT);
  await assert.rejects(pins.requireNetwork(REAL), { code: "E575" });
});

test("a vault names the network only for money on its own chain", () => {
  const { pins, id } = shown(storage());
  pins.name(id, "vault");
  assert.deepEqual([pins.mayPayOn(REAL), pins.mayPayOn(OTHER_REAL)], [true, false]);
});

test("once a network is named, every other one is told apart", () => {
  const stored = storage();
  const [ours, theirs] = [shown(stored), shown(stored, { chain_id: DEVELOPMENT })];
  assert.equal(theirs.pins.isOtherNetwork, false);
  ours.pins.name(ours.id);
  assert.deepEqual([ours.pins.isOtherNetwork, theirs.pins.isOtherNetwork], [false, true]);
});

test("confirmed terms outlive the page, and no node can change a number of them", async () => {
  const stored = storage();
  const first = shown(stored);
  await assert.rejects(first.pins.requireTerms([later(first)]), { code: "E555" });
  first.pins.confirm(later(first));
  const again = shown(stored);
  await again.pins.requireTerms(again.markets);
  for (const lie of [{ id: 10 }, { symbol: "ETH-USD3" }, { lot_units: 10 }, { tick_units: 1 }]) {
    const told = shown(stored, { market: { ...LATER, ...lie } });
    told.pins.ask = () => assert.fail("the trader was asked again");
    await assert.rejects(told.pins.requireTerms([later(told)]), { code: "E556" });
  }
});

test("every way to trade in a later market needs its terms, and a cancel does not", () => {
  const network = shown(storage());
  const order = { market: LATER.id, side: "buy", price: 1, size: 1 } as const;
  const range = { lower: 0, upper: 60, base: 1, quote: 1, lowest: 1, highest: 2 };
  const actions = [
    outcry.leveraged(outcry.bracket(outcry.placeUntil(order, 1), []), 1, 1),
    outcry.stop({ ...order, reduceOnly: true }, { trigger: 1 }),
    outcry.twap(order, 2, 60_000),
    outcry.replace({ ...order, order: 1 }),
    outcry.convert({ token: 1, markets: [0, LATER.id], give: 1, get: 1 }),
    outcry.addLiquidity({ market: LATER.id, ...range }),
  ];
  const open = (action: outcry.Action) => network.pins.unconfirmed(listedIn(action, network));
  for (const action of actions) assert.deepEqual(open(action), [later(network)]);
  assert.deepEqual(open(outcry.cancel(LATER.id, 1)), []);
});

test("off development chains a node's clock is believed for an hour ahead", (context) => {
  context.mock.timers.enable({ apis: ["Date"], now: 1_000 });
  assert.equal(shown(storage()).boundedTime(2 ** 50), 3_601_000);
});
