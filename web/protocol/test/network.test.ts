// What a node cannot make a program believe about a network.

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  formatUnits,
  type MarketView,
  Network,
  type PerpetualView,
  readGenesis,
} from "../src/index.ts";
import vectors from "./vectors.json" with { type: "json" };

const [today] = vectors.networks;
assert.ok(today);

const LIE = { id: 0, lot: "7", lot_units: 7, tick_units: 7, base_token: 2, quote_token: 0 };
const spot = (fields: object) =>
  ({ ...LIE, base: "ETH", quote: "USD", ...fields }) as unknown as MarketView;

test("id, markets and steps are those of Python, whatever the node lists", () => {
  for (const { genesis, network: id, markets } of [...vectors.networks, vectors.priced_network]) {
    const lies = markets.map(({ symbol }) => ({ ...LIE, symbol }));
    const perpetuals = { markets: lies as unknown as PerpetualView[] };
    const network = new Network(readGenesis(genesis), { markets: lies.map(spot) }, perpetuals);
    assert.equal(network.id, id);
    const found = network.markets.map(({ id, symbol, grid }) => {
      return { id, symbol, tick: grid.priceStep, lot: grid.sizeStep };
    });
    assert.deepEqual(found, markets);
    assert.equal(network.market("btc-usd")?.view.tick_units, 100);
    assert.equal(network.vault, genesis.vault);
  }
});

test("a later market cannot take the id or the name of another", () => {
  const told = [
    spot({ id: 3, symbol: "ETH-USD3" }), // the id of BTC-PERP
    spot({ id: 7, symbol: "ETH-USD" }),
    spot({ id: 8, symbol: "BTC-USD2" }),
    spot({ id: 9, symbol: "ETH-USD2" }),
  ];
  const perpetuals = [{ symbol: "BTC-PERP" } as PerpetualView];
  const network = new Network(
    readGenesis(today.genesis),
    { markets: told },
    { markets: perpetuals },
  );
  const found = network.markets
    .slice(3)
    .map(({ id, symbol, isFounding }) => [id, symbol, isFounding]);
  assert.deepEqual(found, [
    [3, "BTC-PERP", true],
    [9, "ETH-USD2", false],
  ]);
});

test("a later market cannot take the id of a perpetual one that the node keeps quiet about", () => {
  const told = [spot({ id: 3, symbol: "ETH-USD2" }), spot({ id: 9, symbol: "ETH-USD3" })];
  const network = new Network(readGenesis(today.genesis), { markets: told }, { markets: [] });
  assert.deepEqual(
    network.markets.slice(3).map(({ id }) => id),
    [9],
  );
});

test("a later token has markets, unless it poses as another", () => {
  const sound = { id: 9, symbol: "NEW", decimals: 6, contract: `0x${"ab".repeat(20)}`, scale: 1 };
  const contract = today.genesis.contracts[1]?.address ?? "";
  const lies = [
    { id: 0 },
    { id: 256 },
    { symbol: "USD" },
    { symbol: "usd" },
    { contract },
    { scale: 0 },
  ];
  const later_tokens = [...lies, {}].map((lie) => ({
    ...sound,
    size_units: 1,
    payout_fee_units: 5,
    ...lie,
  }));
  const markets = [spot({ id: 9, symbol: "NEW-USD", base: "NEW", base_token: 9 })];
  const network = new Network(
    readGenesis(today.genesis),
    { markets, later_tokens },
    { markets: [] },
  );
  const later = network.tokens.filter(({ isFounding }) => !isFounding);
  assert.deepEqual(later, [network.market("NEW-USD")?.base]);
  assert.deepEqual([later[0]?.address, later[0]?.scale], [sound.contract, 1]);
});

test("a listed perpetual market has the node's steps, but no founding id", () => {
  const listed = (id: number, asset: string) =>
    ({ id, asset, symbol: `${asset}-PERP`, lot: "0.01", tick_units: 10 }) as PerpetualView;
  const markets = [listed(3, "ADA"), listed(9, "SOL")];
  const network = new Network(readGenesis(today.genesis), { markets: [] }, { markets });
  const found = network.markets
    .slice(3)
    .map(({ symbol, grid }) => [symbol, grid.sizeStep, grid.priceStep]);
  assert.deepEqual(found, [["SOL-PERP", "0.01", "0.001"]]);
});

test("a genesis whose fields have exchanged their names is of another network", () => {
  const text = JSON.stringify(today.genesis);
  const forged = text.replace('"lot_units":10000,"tick_units"', '"tick_units":10000,"lot_units"');
  assert.notEqual(forged, text);
  assert.notEqual(readGenesis(JSON.parse(forged)).id, today.network);
});

test("a genesis with a missing, an unknown or a rounded field is refused", () => {
  assert.throws(() => readGenesis({ ...today.genesis, vault: undefined }), /vault/);
  assert.throws(() => readGenesis({ ...today.genesis, more: 1 }), /later release/);
  assert.throws(() => readGenesis({ ...today.genesis, time_ms: 2 ** 60 }), RangeError);
  assert.equal(
    formatUnits(readGenesis(today.genesis).genesis.contracts[0]?.scale ?? 0, 18),
    "0.999999999999999999",
  );
});
