// A history as a table for spreadsheets and taxes, with the columns and words of `outcry export`.
// Programs read these words, so they are not translated.

import {
  formatUnits,
  type MarginEntryView,
  type Network,
  type ProvenMovementView,
  type Units,
} from "@outcry/protocol";
import type { Happening } from "./history.ts";

const COLUMNS = [
  ...(["time", "zone", "type", "account", "market", "side", "price"] as const),
  ...(["received", "received token", "sent", "sent token", "fee", "fee token"] as const),
  "reference",
] as const;
const FORMULA = /^[=+\-@\t\r]/; // a cell that begins so is a formula to spreadsheets
/** The type of a line if money came, and if it went; all other entries are trades. */
const MARGIN_TYPES: Partial<Record<MarginEntryView["kind"], [string, string]>> = {
  funding: ["funding received", "funding paid"],
  debt: ["debt cancelled", "debt cancelled"],
  "profit share": ["shared loss", "shared loss"],
  socialised: ["shared loss", "shared loss"],
  collateral: ["collateral sale", "collateral sale"],
};
const POOL_TYPES: Record<string, [string, string]> = {
  principal: ["liquidity removed", "liquidity added"],
  fees: ["liquidity fees", "liquidity fees"],
  rewards: ["liquidity reward", "liquidity reward"],
  cover: ["cover received", "cover received"],
  move: ["pool price move", "pool price move"],
  shares: ["fund shares bought", "fund shares bought"],
  ticket_fee: ["ticket fee", "ticket fee"],
  reward_funding: ["reward returned", "reward funded"],
  cover_funding: ["cover returned", "cover funded"],
};
const PROVEN_TYPES: Record<string, string> = {
  forced_withdrawal: "withdrawal",
  sent: "payment sent",
  received: "payment received",
  fence: "cancellation fee",
};

export const HEAD = `${COLUMNS.join(",")}\n`;

type Line = Partial<Record<(typeof COLUMNS)[number], string>>;
type Known = Pick<Network, "market" | "token">;
type Of<Kind> = Extract<Happening, { kind: Kind }>;

/** The history names a market or a token that was not there when the page was loaded. */
export class Unlisted extends Error {}

/** Each with its line feed. The two entries of a sale of collateral make one line. */
export async function* csvLines(happenings: AsyncIterable<Happening>, network: Known) {
  const halves = new Map<number | null, Line>(); // of a sale, by account
  for await (const happening of happenings) {
    const time = new Date(happening.timeMs).toISOString().slice(0, 19).replace("T", " ");
    const place = { time, zone: "UTC+00:00", account: String(happening.account ?? "") };
    for (const entry of linesOf(happening, network)) {
      const [line, half] = [{ ...place, ...entry }, halves.get(happening.account)];
      if (line.type !== "collateral sale") yield written(line);
      else if (!half) halves.set(happening.account, line);
      else {
        halves.delete(happening.account);
        yield written(half.sent ? { ...line, ...half } : { ...half, ...line });
      }
    }
  }
  yield* [...halves.values()].map(written); // the node has deleted the other ones
}

function written(line: Line): string {
  const cells = COLUMNS.map((name) => {
    const text = (line[name] ?? "").replace(FORMULA, "'$&");
    return /[",;\n\r]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  });
  return `${cells.join(",")}\n`;
}

function linesOf(happening: Happening, network: Known): Line[] {
  if (happening.kind === "margin") return marginLines(happening.entry, network);
  if (happening.kind === "liquidity") return [poolLine(happening, network)];
  if (happening.kind === "proven")
    return [{ account: "proven", ...provenLine(happening, network) }];
  return [happening.kind === "move" ? moveLine(happening, network) : tradeLine(happening, network)];
}

/** The fee is a part of what was received. */
function tradeLine({ symbol, trade }: Of<"trade" | "private">, network: Known): Line {
  const market = network.market(symbol);
  if (market?.kind !== "spot") throw new Unlisted();
  const { grid, base, quote } = market;
  const lots = [base.id, BigInt(trade.size) * grid.lotUnits] as const;
  const cost = [quote.id, grid.notional(trade.price, trade.size)] as const;
  const [got, gave] = trade.side === "buy" ? [lots, cost] : [cost, lots];
  return {
    type: "offer" in trade ? "private trade" : "trade",
    market: symbol,
    side: trade.side,
    price: plain(grid.price(trade.price)),
    ...cells("received", ...got, network),
    ...cells("sent", ...gave, network),
    ...(trade.fee !== null && cells("fee", got[0], trade.fee, network)),
    reference:
      "offer" in trade ? `offer ${trade.offer} with ${trade.other}` : `trade ${trade.number}`,
  };
}

/** A trade there buys no token: it has a line for what it has realised, and one for its fee. */
function marginLines(entry: MarginEntryView, network: Known): Line[] {
  const { kind, size, token } = entry;
  const [units, fee] = [BigInt(entry.units), BigInt(entry.fee)];
  const about = { market: entry.market ?? "", reference: `margin entry ${entry.number}` };
  if (entry.market && size) {
    const grid = network.market(entry.market)?.grid;
    if (!grid) throw new Unlisted();
    const [lots, price] = [grid.size(Math.abs(size)), grid.price(entry.price)].map(plain);
    about.reference += `: ${kind}, ${size > 0 ? "buy" : "sell"} ${lots} at ${price}`;
  }
  const [gained, lost] = MARGIN_TYPES[kind] ?? ["realised profit", "realised loss"];
  const lines: Line[] = [];
  const isForcedAtCost = size !== 0 && kind !== "trade" && units === 0n;
  if (isForcedAtCost || (kind !== "margin" && units > 0n)) {
    lines.push({ ...about, type: gained, ...cells("received", token, units, network) });
  } else if (kind !== "margin" && units < 0n) {
    lines.push({ ...about, type: lost, ...cells("sent", token, -units, network) });
  }
  if (fee > 0n) {
    const paid = { ...cells("sent", token, fee, network), ...cells("fee", token, fee, network) };
    lines.push({ ...about, type: "futures fee", ...paid });
  }
  return lines;
}

function poolLine({ entry }: Of<"liquidity">, network: Known): Line {
  const { kind, market, position, ended } = entry;
  const token = Number(entry.token);
  const [units, [came, went]] = [BigInt(entry.units), POOL_TYPES[kind] ?? [kind, kind]];
  const about = { market, reference: position ? `position ${position} ${ended}`.trim() : "" };
  return units > 0n
    ? { ...about, type: came, ...cells("received", token, units, network) }
    : { ...about, type: went, ...cells("sent", token, -units, network) };
}

function provenLine({ entry, grid }: Of<"proven">, network: Known): Line {
  if (entry.type === "movement") return provenMovementLine(entry, network);
  if (!grid) throw new Unlisted();
  return {
    type: "trade",
    market: entry.market,
    side: entry.side,
    price: plain(grid.price(entry.price)),
    ...cells("received", Number(entry.buys), BigInt(entry.got) + BigInt(entry.fee), network),
    ...cells("sent", Number(entry.sells), entry.sold, network),
    ...cells("fee", Number(entry.buys), entry.fee, network),
    reference: `proven trade ${entry.trade}`,
  };
}

function provenMovementLine(entry: ProvenMovementView, network: Known): Line {
  const { movement, block, units, fee } = entry;
  const token = Number(entry.token);
  const other = ["sent", "received"].includes(movement) ? ` with account ${entry.other}` : "";
  const column = ["deposit", "received"].includes(movement) ? "received" : "sent";
  const sum = BigInt(units) + BigInt(fee);
  return {
    type: PROVEN_TYPES[movement] ?? movement,
    ...(entry.token === null
      ? { [column]: `${sum}`, [`${column} token`]: "unlisted units" }
      : cells(column, token, sum, network)),
    ...(BigInt(fee) > 0n && cells("fee", token, fee, network)),
    reference: `proven block ${block}${other}`,
  };
}

function moveLine({ move, account }: Of<"move">, network: Known): Line {
  return {
    type: move.kind,
    ...cells(move.kind === "deposit" ? "received" : "sent", move.token, move.units, network),
    ...(move.fee > 0n && cells("fee", move.token, move.fee, network)),
    reference: account === null ? `${move.transaction} to ${move.account}` : move.transaction,
  };
}

function cells(column: string, id: number, units: Units | bigint, network: Known): Line {
  const token = network.token(id);
  if (!token) throw new Unlisted();
  return { [column]: formatUnits(units, token.decimals), [`${column} token`]: token.symbol };
}

/** Without trailing zeros. */
function plain(decimal: string): string {
  return decimal.includes(".") ? decimal.replace(/\.?0+$/, "") : decimal;
}
