// The tokens of the genesis, and those that operators have admitted later, which are a node's word.

import type { Units } from "./amounts.ts";
import type { Genesis } from "./genesis.ts";
import type { LaterTokenView } from "./views.ts";

export interface Token {
  /** It is not always its place in a list of tokens: one id is left out. */
  id: number;
  symbol: string;
  decimals: number;
  /** Its contract on the EVM chain, of whose smallest units one unit here is `scale`. */
  address: string;
  scale: Units;
  /** Validators send the withdrawals that offer so many units; none if it is null. */
  payoutFee: Units | null;
  isFounding: boolean;
}

export const SYMBOL = /^[A-Z0-9]{1,10}$/; // of a later token or asset
export const DECIMALS_MAX = 9;
const TOKEN_IDS_MAX = 256; // ids are below

/** Those of the genesis, then the later ones that take no id, symbol or contract of another. */
export function tokensOf({ exchange, contracts }: Genesis, later: readonly LaterTokenView[] = []) {
  const tokens = exchange.tokens.map(({ symbol, decimals, payout_fee_units }, id): Token => {
    const contract = contracts[id];
    if (!contract) throw new RangeError(`${symbol} has no contract`);
    return { id, symbol, decimals, ...contract, payoutFee: payout_fee_units, isFounding: true };
  });
  for (const view of later.filter((one) => isPossible(one, exchange.tokens.length))) {
    const { id, symbol, decimals, scale, payout_fee_units: payoutFee } = view;
    const address = view.contract.toLowerCase();
    const isSame = (one: Token) =>
      one.id === id || one.symbol === symbol || one.address === address;
    if (!tokens.some(isSame))
      tokens.push({ id, symbol, decimals, address, scale, payoutFee, isFounding: false });
  }
  return tokens;
}

/**
 * A reviver for `JSON.parse` that moves the rows of `later_balances` into `balances`, and so on.
 * Nodes keep them apart for older programs, which look up every token in the genesis.
 */
export function joinLaterRows(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const fields = value as Record<string, unknown>;
  for (const [name, rows] of Object.entries(fields)) {
    const later = fields[`later_${name}`];
    if (Array.isArray(rows) && Array.isArray(later)) rows.push(...later.splice(0));
  }
  return value;
}

function isPossible({ id, symbol, decimals, contract, scale }: LaterTokenView, founding: number) {
  const isWithin = (value: number, least: number, most: number) =>
    Number.isInteger(value) && least <= value && value <= most;
  return (
    isWithin(id, founding + 1, TOKEN_IDS_MAX - 1) &&
    isWithin(decimals, 0, DECIMALS_MAX) &&
    SYMBOL.test(symbol) &&
    /^0x(?!0{40})[0-9a-fA-F]{40}$/.test(contract) &&
    /^[1-9]\d*$/.test(`${scale}`)
  );
}
