// The ledger's entries for a private history, as in outcry/features/notes/client/ledger.py.

import { type LedgerEntry, marginToken } from "@outcry/protocol";
import type { Amount, Holdings, Movement } from "@outcry/protocol/notes";
import { entryOf, type Money, signed } from "../portfolio/entries.ts";
import type { LedgerPart } from "../portfolio/private.ts";
import { LENDERS_SHARES, TOKENS } from "./wording.ts";

type Meaning = [type: string, category: LedgerEntry["category"]];
const RECEIVED: Meaning = ["private payment received", "payment"];
const SENT: Meaning = ["private payment sent", "payment"];
const BOUGHT: Meaning = ["shares bought", "trade"];
const REDEEMED: Meaning = ["shares redeemed", "trade"];
const MEANINGS: Partial<Record<Movement["kind"], Meaning>> = {
  shield: RECEIVED,
  receive: RECEIVED,
  pay: SENT,
  withdraw: SENT,
  borrow: ["borrowed", "loan"],
  repay: ["repaid", "loan"],
  liquidation: ["collateral seized", "payment"],
  lend: BOUGHT,
  buyShares: BOUGHT,
  redeem: REDEEMED,
  redeemShares: REDEEMED,
};

export async function privateLedger(holdings: Holdings, accounts: string[]): Promise<LedgerPart> {
  const { history } = (await holdings.newest(() => {})).scan;
  const lists = history.map((one, at) => {
    const partner = history[at + (one.kind === "pay" ? 1 : -1)];
    const isToItself = one.kind !== "liquidation" && partner?.entry === one.entry;
    return entriesOf(isToItself ? { ...one, kind: "merge" } : one, accounts);
  });
  const entries = lists.reverse().flat();
  const own = new Set(entries.flatMap((one) => (one.category === "internal" ? one.reference : [])));
  const amend = (entry: LedgerEntry): LedgerEntry =>
    entry.type === "unshielding" && !own.has(entry.reference)
      ? { ...entry, category: "payment" }
      : entry;
  return { entries, amend };
}

function entriesOf(moved: Movement, accounts: string[]): LedgerEntry[] {
  const about = { time_ms: moved.timeMs, account: "notes", reference: `pool entry ${moved.entry}` };
  const entry = ([type, category]: Meaning, ...amounts: Amount[]) =>
    entryOf({ ...about, type, category }, ...amounts.map(moneyOf));
  const fees = byToken(moved.fees ?? []);
  const changes = byToken([...moved.changes, ...fees, ...(moved.seized ?? []).map(negated)]);
  const meaning = meaningOf(moved, accounts);
  const groups = meaning?.[1] === "trade" ? trades(changes) : changes.map((one) => [one]);
  const paid = fees.map((fee) => entry(["private fee", "fee"], negated(fee)));
  return [
    ...(meaning ? groups.map((amounts) => entry(meaning, ...amounts)) : []),
    ...paid.map((one) => ({ ...one, fee: one.sent, fee_token: one.sent_token })),
  ];
}

function meaningOf({ kind, party = "" }: Movement, accounts: string[]): Meaning | undefined {
  if (kind === "buyShares" && party) return ["shares received", "payment"];
  if (!accounts.includes(party)) return MEANINGS[kind];
  return [kind === "shield" ? "transfer in" : "transfer out", "internal"];
}

/** Each token with an equal part of the shares, which have the highest number. */
function trades(changes: readonly Amount[]): Amount[][] {
  const [paid, { token, units }] = [changes.slice(0, -1), changes.at(-1) as Amount];
  const step = units < 0n ? -1n : 1n;
  return paid.map((one, at) => [
    one,
    { token, units: (units + step * BigInt(at)) / BigInt(paid.length) },
  ]);
}

function byToken(amounts: readonly Amount[]): Amount[] {
  const sums = new Map<number, bigint>();
  for (const { token, units } of amounts) sums.set(token, (sums.get(token) ?? 0n) + units);
  const found = [...sums].map(([token, units]) => ({ token, units }));
  return found.filter(({ units }) => units).sort((one, other) => one.token - other.token);
}

function negated({ token, units }: Amount): Amount {
  return { token, units: -units };
}

function moneyOf({ token, units }: Amount): Money {
  const known = TOKENS[token];
  if (known) return [signed(units, known.decimals), known.symbol];
  if (token !== LENDERS_SHARES) return [String(units), `FUND${token}`];
  return [signed(units, marginToken(TOKENS)?.decimals ?? 0), "SHARES"];
}
