import assert from "node:assert/strict";
import { test } from "node:test";
import { Grid, type MarginEntryView, type Market, type Token } from "@outcry/protocol";
import { csvLines, Unlisted } from "./csv.ts";
import type { Happening } from "./history.ts";

const TOKENS: Token[] = [
  { id: 0, symbol: "USD", decimals: 6, address: "", scale: 1, payoutFee: null, isFounding: true },
  { id: 1, symbol: "BTC", decimals: 8, address: "", scale: 1, payoutFee: null, isFounding: true },
];
const grid = new Grid({ lotUnits: 100_000, baseDecimals: 8, tickUnits: 100, quoteDecimals: 6 });
const MARKET = { kind: "spot", grid, base: TOKENS[1], quote: TOKENS[0] } as Market;
const NETWORK = {
  market: (symbol: string | number) => (symbol === "NEW" ? undefined : MARKET),
  token: (id: string | number) => TOKENS[Number(id)],
};
const WHEN = "1970-01-01 00:00:01,UTC+00:00";

async function lines(...happenings: Happening[]): Promise<string[]> {
  const found = [];
  const all = (async function* () {
    yield* happenings;
  })();
  for await (const line of csvLines(all, NETWORK)) found.push(line);
  return found;
}

function entry(told: Partial<MarginEntryView>): Happening {
  const usual = { number: 7, time_ms: 0, height: 0, market: null, size: 0, price: 0, token: 0 };
  const made = { ...usual, kind: "trade" as const, units: 0, fee: 0, ...told };
  return { kind: "margin", timeMs: 1_000, account: 0, entry: made };
}

test("a trade in a perpetual market has a line for its loss and one for its fee", async () => {
  const told = { market: "BTC-PERP", size: -20, price: 600_000, fee: 1_500_000 };
  const reference = '"margin entry 7: trade, sell 0.02 at 60000"';
  assert.deepEqual(await lines(entry({ ...told, units: "-9007199254740993" })), [
    `${WHEN},realised loss,0,BTC-PERP,,,,,9007199254.740993,USD,,,${reference}\n`,
    `${WHEN},futures fee,0,BTC-PERP,,,,,1.5,USD,1.5,USD,${reference}\n`,
  ]);
});

test("a position that the exchange has closed at its cost has a line", async () => {
  const found = await lines(entry({ kind: "end", market: "BTC-PERP", size: -20, price: 600_000 }));
  const reference = '"margin entry 7: end, sell 0.02 at 60000"';
  assert.deepEqual(found, [`${WHEN},realised profit,0,BTC-PERP,,,0,USD,,,,,${reference}\n`]);
});

test("a sale of collateral is one line, and a move into the margin is none", async () => {
  const found = await lines(
    entry({ kind: "collateral", number: 8, units: 570_000_000 }),
    entry({ kind: "collateral", token: 1, units: -1_000_000 }),
    entry({ kind: "margin", units: 5 }),
  );
  assert.deepEqual(found, [`${WHEN},collateral sale,0,,,,570,USD,0.01,BTC,,,margin entry 7\n`]);
});

test("what a node writes is no formula, and stays in its cell", async () => {
  for (const start of ["=", "+", "-", "@", "\t", "\r"]) {
    const [line] = await lines(entry({ kind: "funding", units: 1, market: `${start}1;"\n,=2` }));
    assert.ok(line?.includes(`,0,"'${start}1;""\n,=2",,,0.000001,USD,`), line);
  }
});

test("a trade in an unknown market ends the file rather than being left out", async () => {
  await assert.rejects(lines(entry({ market: "NEW", size: 1, fee: 1 })), Unlisted);
});
