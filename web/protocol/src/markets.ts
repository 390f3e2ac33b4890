// Markets. What follows from the genesis is taken from there, whatever a node says:
// with a false id or step it could have you sign another order than the one that you see.

import { Grid, parseUnits } from "./amounts.ts";
import type { Genesis } from "./genesis.ts";
import { SYMBOL, type Token, tokensOf } from "./tokens.ts";
import type { MarketView, PerpetualView } from "./views.ts";

interface Listed {
  id: number;
  symbol: string;
  base: { symbol: string; decimals: number };
  quote: Token;
  grid: Grid;
  /** False if its id or steps are the word of a node: it was opened after the founding. */
  isFounding: boolean;
}

export interface SpotMarket extends Listed {
  kind: "spot";
  base: Token;
  view: MarketView;
}

export interface PerpetualMarket extends Listed {
  kind: "perpetual";
  view: PerpetualView;
}

export type Market = SpotMarket | PerpetualMarket;

const MARKETS_MAX = 4_096; // ids are below
const LISTED_LOT = /^(10{0,9}|0\.0{0,8}1)$/;
const FOUNDED_WITHOUT_PERPETUALS = [1, 2]; // values of `version` in a genesis
// As `features.perpetuals.rules.terms`: the asset, the decimals of a lot of it, and the millionths of a
// dollar that a tick is for a lot.
const DOLLARS = ["USD", "USDC", "USDT", "DAI"];
const EVERYWHERE = [["BTC", 3, 100] as const, ["ETH", 3, 10] as const];
const DEVELOPMENT = [["XOM", 0, 10] as const];
export const DEVELOPMENT_CHAINS = [1_337, 31_337];

/** Those of the genesis, then the later ones that can be what the node says. */
export function spotMarkets(
  genesis: Genesis,
  tokens: readonly Token[],
  views: readonly MarketView[],
): SpotMarket[] {
  const founding = genesis.exchange.markets.map(({ base, quote, rules, ...terms }, id) => {
    const rule = views.find((view) => view.id === id)?.rule ?? "";
    const pair = { base: tokens[base]?.symbol ?? "", quote: tokens[quote]?.symbol ?? "" };
    const ids = { id, base_token: base, quote_token: quote };
    return { ...terms, ...rules, ...pair, ...ids, rule, closed: false };
  });
  const firstLater = firstLaterId(genesis);
  const later = views.filter(({ id, symbol, base, quote }) => {
    const isNamedRightly = `${base}-${quote}` === symbol.replace(/(?<=\D)\d+$/, "");
    const isNew = id >= firstLater && founding.every((view) => view.symbol !== symbol);
    return isId(id) && isNew && (isNamedRightly || symbol === `${base}-${quote}`);
  });
  return [...founding, ...later].flatMap((view) => {
    const [base, quote] = [view.base_token, view.quote_token].map((id) =>
      tokens.find((token) => token.id === id),
    );
    if (base?.symbol !== view.base || quote?.symbol !== view.quote) return [];
    const grid = new Grid({
      lotUnits: view.lot_units,
      baseDecimals: base.decimals,
      tickUnits: view.tick_units,
      quoteDecimals: quote.decimals,
    });
    const { id, symbol } = view;
    return { id, symbol, kind: "spot", base, quote, grid, view, isFounding: id < founding.length };
  });
}

/** Those that the node lists, with the steps that the protocol gives them in this network. */
export function perpetualMarkets(
  genesis: Genesis,
  views: readonly PerpetualView[],
): PerpetualMarket[] {
  const { markets } = genesis.exchange;
  // They are opened together and in order: at the founding, or behind all markets of their time.
  const isFounding = hasFoundingPerpetuals(genesis);
  const first = isFounding ? markets.length : views[0]?.id;
  if (!isId(first) || first < markets.length) return [];
  return perpetualsOf(genesis).flatMap(({ symbol, base, quote, grid }, place) => {
    const reported = views.find((view) => view.symbol === symbol);
    if (!reported) return [];
    const id = first + place;
    const steps = { lot: grid.sizeStep, tick_units: Number(grid.tickUnits) };
    const pair = { asset: base.symbol, quote: quote.symbol, quote_token: quote.id };
    const view = { ...reported, id, ...steps, ...pair };
    return { id, symbol, kind: "perpetual", base, quote, grid, view, isFounding };
  });
}

/** Those that operators have listed, with the node's steps, unless they pose as another. */
export function listedPerpetuals(
  genesis: Genesis,
  views: readonly PerpetualView[],
): PerpetualMarket[] {
  const given = perpetualsOf(genesis);
  const quote = given[0]?.quote;
  return views.flatMap((view) => {
    const { id, symbol, asset, lot, tick_units: tickUnits } = view;
    const isNew = id >= firstLaterId(genesis) && given.every((one) => one.symbol !== symbol);
    const isPossible = SYMBOL.test(asset) && symbol === `${asset}-PERP` && LISTED_LOT.test(lot);
    if (!quote || !isId(id) || !isNew || !isPossible) return [];
    const decimals = lot.split(".")[1]?.length ?? 0;
    const lotUnits = Number(parseUnits(lot, decimals));
    const grid = new Grid({
      lotUnits,
      baseDecimals: decimals,
      tickUnits,
      quoteDecimals: quote.decimals,
    });
    const base = { symbol: asset, decimals };
    return { id, symbol, kind: "perpetual", base, quote, grid, view, isFounding: false };
  });
}

/** Otherwise an upgrade has opened the first perpetual markets. */
function hasFoundingPerpetuals({ version }: Genesis): boolean {
  return !FOUNDED_WITHOUT_PERPETUALS.includes(Number(version));
}

/** The ids of the founding perpetual markets are theirs also if the node does not list them. */
function firstLaterId(genesis: Genesis): number {
  const perpetuals = hasFoundingPerpetuals(genesis) ? perpetualsOf(genesis).length : 0;
  return genesis.exchange.markets.length + perpetuals;
}

/** The dollar token of the genesis, in which positions, loans and outcomes are settled. */
export function marginToken(tokens: readonly Token[]): Token | undefined {
  const founding = tokens.filter(({ isFounding }) => isFounding);
  return DOLLARS.flatMap((dollar) => founding.filter(({ symbol }) => symbol === dollar))[0];
}

/** All that the protocol opens in this network, in the order of their ids. */
function perpetualsOf(genesis: Genesis) {
  const quote = marginToken(tokensOf(genesis));
  if (!quote) return [];
  const { markets, chain_id } = genesis.exchange;
  return [...EVERYWHERE, ...(DEVELOPMENT_CHAINS.includes(chain_id) ? DEVELOPMENT : [])]
    .map(([asset, lotDecimals, tickMicros]) =>
      perpetualTerms(quote, asset, lotDecimals, tickMicros),
    )
    .filter(({ symbol }) => markets.every((market) => market.symbol !== symbol));
}

function perpetualTerms(quote: Token, asset: string, lotDecimals: number, tickMicros: number) {
  // With few decimals, a tick is a whole unit only for larger lots.
  const micros = tickMicros * 10 ** quote.decimals;
  let times = 1;
  while ((micros * times) % 1e6) times *= 10;
  const terms = { tickUnits: (micros * times) / 1e6, quoteDecimals: quote.decimals };
  const { sizeStep, sizePlaces } = new Grid({
    ...terms,
    lotUnits: times,
    baseDecimals: lotDecimals,
  });
  const lotUnits = Number(parseUnits(sizeStep, sizePlaces));
  const grid = new Grid({ ...terms, lotUnits, baseDecimals: sizePlaces });
  return { symbol: `${asset}-PERP`, base: { symbol: asset, decimals: sizePlaces }, quote, grid };
}

function isId(id: unknown): id is number {
  return Number.isInteger(id) && (id as number) >= 0 && (id as number) < MARKETS_MAX;
}
