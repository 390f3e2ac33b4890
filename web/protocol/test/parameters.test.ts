import assert from "node:assert/strict";
import { test } from "node:test";
import { refreshParameters } from "../src/governance/parameters.ts";
import { type Api, Network, type PerpetualView, readGenesis } from "../src/index.ts";
import vectors from "./vectors.json" with { type: "json" };

const PERPETUAL = { symbol: "ETH-PERP", leverage_max: 50 } as PerpetualView;

function founded() {
  const founding = readGenesis(vectors.networks[0]?.genesis);
  const network = new Network(founding, { markets: [] }, { markets: [PERPETUAL] });
  const [[spot], [token]] = [network.markets, network.tokens];
  assert.ok(spot && token);
  return { network, spot, token };
}

/** A node that lists these parameters and perpetual markets, and proves nothing. */
function nodeWith(parameters: object[], markets: object[] = []) {
  const get = async (path: string) =>
    path.endsWith("signed-proof") ? assert.fail("no proof") : { parameters, markets };
  return { get } as unknown as Api;
}

test("fees and the epoch's length follow the parameters, and the genesis stays", async () => {
  const { network, spot } = founded();
  const parameters = [
    { name: "maker_fee", subject: spot.symbol, value: 0 },
    { name: "taker_fee", subject: spot.symbol, value: 7_000 },
    { name: "epoch_length", subject: "", value: 123_000 },
  ];
  await refreshParameters(nodeWith(parameters), network);
  assert.deepEqual(
    [spot.view.maker_ppm, spot.view.taker_ppm, network.epochMs],
    [0, 7_000, 123_000],
  );
  assert.deepEqual(network.genesis, founded().network.genesis);
});

test("a perpetual market gets its new margin, and keeps its id and steps", async () => {
  const { network } = founded();
  const view = network.market("ETH-PERP")?.view as PerpetualView;
  const expected = [10, view.id, view.tick_units];
  const listed = { ...PERPETUAL, leverage_max: 10, id: 0, tick_units: 7 };
  await refreshParameters(nodeWith([], [listed]), network);
  assert.deepEqual([view.leverage_max, view.id, view.tick_units], expected);
});

test("a node's word does not change a payout fee of the genesis", async () => {
  const { network, token } = founded();
  const node = nodeWith([{ name: "payout_fee", subject: token.symbol, value: 987_654 }]);
  await assert.rejects(refreshParameters(node, network), /no proof/);
  assert.equal(token.payoutFee, founded().token.payoutFee);
});
