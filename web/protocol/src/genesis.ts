// The genesis, read so that every field in use is one that the network's id has been made from.

import type { Units } from "./amounts.ts";
import { encode, hex, unhex, type Value } from "./codec.ts";
import { digest } from "./hashing.ts";

// The records of docs/internals/formats.md, with their fields in order.
// To hash the values of a document as
// they come would not do: a node could exchange the names of two fields.
const [TEXT, BYTES, NUMBER, UNITS, FLAG] = ["text", "bytes", "number", "units", "flag"] as const;
const TOKEN = {
  symbol: TEXT,
  decimals: NUMBER,
  void_bond_units: UNITS,
  payout_fee_units: [UNITS, null],
} as const;
const RULES = {
  auction_ms: NUMBER,
  cancels_first: FLAG,
  reveal_ms: NUMBER,
  bond_units: UNITS,
  band_ppm: NUMBER,
  halt_ms: NUMBER,
  opening_ms: NUMBER,
} as const;
const MARKET = {
  symbol: TEXT,
  base: NUMBER,
  quote: NUMBER,
  lot_units: NUMBER,
  tick_units: NUMBER,
  maker_ppm: NUMBER,
  taker_ppm: NUMBER,
  rules: RULES,
} as const;
const STAKING = {
  token: NUMBER,
  stake_min: UNITS,
  operators: [{ account: BYTES, stake: UNITS }],
  inflation_ppm: NUMBER,
  fee_share_ppm: NUMBER,
  unbonding_epochs: NUMBER,
  day_ms: [NUMBER, null],
  admission: FLAG,
  seats: NUMBER,
} as const;
const FEES = {
  volume_token: NUMBER,
  tiers: [
    { volume: UNITS, maker_discount_ppm: NUMBER, taker_discount_ppm: NUMBER, rebate_ppm: NUMBER },
  ],
  referral_ppm: NUMBER,
  referred_ppm: NUMBER,
  fund: BYTES,
  fund_ppm: NUMBER,
} as const;
const POOL = {
  keys: {
    ceremony: BYTES,
    proving: BYTES,
    transaction: BYTES,
    liquidation: BYTES,
    opening: BYTES,
    association: BYTES,
  },
  fee_units: [UNITS],
  day_units: [UNITS],
} as const;
const PRICES = {
  premium_listing: NUMBER,
  featured_min: NUMBER,
  featured_max: NUMBER,
  premium_chat: NUMBER,
  group_video: NUMBER,
  storage: NUMBER,
  downloads: NUMBER,
  showing: NUMBER,
} as const;
const EXCHANGE = {
  chain_id: NUMBER,
  tokens: [TOKEN],
  markets: [MARKET],
  fee_account: BYTES,
  powers: [UNITS],
  rollup_interval_ms: UNITS,
  staking: [STAKING, null],
  fees: FEES,
  storage: { copies: NUMBER, bytes_max: NUMBER, free_bytes: NUMBER, units_per_gib: NUMBER },
  funding_ms: NUMBER,
  vault_version: NUMBER,
  pool: [POOL, null],
  pool_fees_ppm: [[NUMBER], null],
  service_prices: [PRICES, null],
  budgets: [[{ name: TEXT, share: TEXT, account: BYTES, ppm: NUMBER }], null],
} as const;
const VALIDATOR = {
  name: TEXT,
  consensus: BYTES,
  peer_id: TEXT,
  sealing: BYTES,
  anchor: BYTES,
  anchor_proof: BYTES,
  evm: BYTES,
  power: NUMBER,
} as const;
const GENESIS = {
  name: TEXT,
  time_ms: NUMBER,
  exchange: EXCHANGE,
  validators: [VALIDATOR],
  vault: BYTES,
  vault_block: NUMBER,
  contracts: [{ address: BYTES, scale: UNITS }],
  epoch_ms: NUMBER,
  version: NUMBER,
} as const;
/** The defaults of fields that came later. At the end of a record they are left out. */
const LATER = new Map<string, number | boolean | null>([
  ["day_ms", null],
  ["admission", false],
  ["seats", 32],
  ["funding_ms", 60_000],
  ["vault_version", 1],
  ["pool", null],
  ["pool_fees_ppm", null],
  ["service_prices", null],
  ["budgets", null],
  ["version", 1],
]);

/** A value, a list, a value or null, or a record. */
type Shape =
  string | readonly [Shape] | readonly [Shape, null] | { readonly [field: string]: Shape };

interface Plain {
  text: string;
  bytes: string;
  number: number;
  units: Units;
  flag: boolean;
}

type Read<S> = S extends keyof Plain
  ? Plain[S]
  : S extends readonly [infer Item, null]
    ? Read<Item> | null
    : S extends readonly [infer Item]
      ? Read<Item>[]
      : { -readonly [Field in keyof S]: Read<S[Field]> };

/** As `GET /v1/genesis`, with the later fields filled in. */
export type Genesis = Read<typeof GENESIS>;

export interface Founding {
  /** The hash of the genesis, in hex. */
  id: string;
  genesis: Genesis;
}

/** The genesis in a document, and the network that it founds. Throws if it is none. */
export function readGenesis(document: unknown): Founding {
  const [genesis, record] = read(GENESIS, document, "genesis");
  const id = hex(digest("outcry/genesis/1", new Uint8Array(32), encode(record)));
  return { id, genesis: genesis as Genesis };
}

/** A value as programs use it, and as it is hashed. */
function read(shape: Shape, value: unknown, name: string): [unknown, Value] {
  if (typeof shape === "string") return readPlain(shape, value, name);
  if (Array.isArray(shape)) {
    const inner = shape[0] as Shape;
    if (shape.length === 2) return value === null ? [null, null] : read(inner, value, name);
    if (!Array.isArray(value)) throw new TypeError(`${name} is no list`);
    const items = value.map((item) => read(inner, item, name));
    return [items.map(([used]) => used), items.map(([, hashed]) => hashed)];
  }
  if (typeof value !== "object" || value === null) throw new TypeError(`${name} is no object`);
  const used: Record<string, unknown> = {};
  const record: Value[] = [];
  let length = 0;
  for (const [field, inner] of Object.entries(shape)) {
    const given = (value as Record<string, unknown>)[field];
    const [item, hashed] = read(
      inner as Shape,
      given === undefined ? LATER.get(field) : given,
      field,
    );
    used[field] = item;
    record.push(hashed);
    if (item !== LATER.get(field)) length = record.length;
  }
  const unknown = Object.keys(value).find((field) => !Object.hasOwn(shape, field));
  if (unknown !== undefined) throw new TypeError(`${name} has a field of a later release`);
  return [used, record.slice(0, length)];
}

function readPlain(kind: string, value: unknown, name: string): [unknown, Value] {
  if (typeof value === "string") {
    if (kind === TEXT) return [value, value];
    if (kind === BYTES) return [hex(unhex(value)), unhex(value)];
    if (kind === UNITS && /^[1-9]\d{15,18}$/.test(value)) return [value, BigInt(value)];
  }
  if (typeof value === "number" && (kind === NUMBER || kind === UNITS)) return [value, value];
  if (typeof value === "boolean" && kind === FLAG) return [value, value];
  throw new TypeError(`${name} is not of the kind ${kind}`);
}
