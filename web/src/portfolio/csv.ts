// A ledger as CSV, with the rows of `outcry export` (outcry/client/ledger/formats.py).
// Programs read these words, so they are not translated.

import type { LedgerEntry } from "@outcry/protocol";
import { entryOf, NO_FEE, plus } from "./entries.ts";

const FORMULA = /^[=+\-@\t\r]/; // a cell that begins so is a formula to spreadsheets
const FIELDS = [
  ...(["type", "account", "market", "side", "price", "received", "received_token"] as const),
  ...(["sent", "sent_token", "fee", "fee_token", "reference", "category"] as const),
];

/** By category: the word if money came, and if it went. Other categories are plain transfers. */
type Words = Partial<Record<LedgerEntry["category"], [string, string]>>;
const KOINLY_TAGS: Words = {
  income: ["income", "cost"],
  staking: ["reward", "cost"],
  rebate: ["fee refund", "cost"],
  fee: ["fee refund", "cost"],
  futures: ["realized gain", "realized gain"],
  "futures fee": ["fee refund", "margin fee"],
  loan: ["loan", "loan repayment"],
};
const BITTYTAX_TYPES: Words = {
  trade: ["Trade", "Trade"],
  payment: ["Gift-Received", "Spend"],
  income: ["Income", "Spend"],
  staking: ["Staking", "Spend"],
  rebate: ["Fee-Rebate", "Spend"],
  fee: ["Fee-Rebate", "Spend"],
  futures: ["Margin-Gain", "Margin-Loss"],
  "futures fee": ["Margin-Fee-Rebate", "Margin-Fee"],
  loan: ["Loan", "Loan-Repayment"],
};

const FORMATS = {
  outcry: {
    head: ["time", "zone", ...FIELDS].join().replaceAll("_", " "),
    rows: (entry: LedgerEntry) => [
      [second(entry), "UTC+00:00", ...FIELDS.map((one) => entry[one])],
    ],
  },
  koinly: {
    head: "Date,Sent Amount,Sent Currency,Received Amount,Received Currency,Fee Amount,Fee Currency,Label,Description,TxHash",
    // Koinly takes a withdrawal without a match for a sale, so internal moves are left out.
    rows: (entry: LedgerEntry) =>
      taxed(entry)
        .filter(({ category }) => category !== "internal")
        .map(koinlyRow),
  },
  bittytax: {
    head: "Type,Buy Quantity,Buy Asset,Buy Value,Sell Quantity,Sell Asset,Sell Value,Fee Quantity,Fee Asset,Fee Value,Wallet,Timestamp,Note",
    rows: (entry: LedgerEntry) => taxed(entry).map(bittytaxRow),
  },
};

export type Format = keyof typeof FORMATS;

export function csvHead(format: Format): string {
  return `${FORMATS[format].head}\n`;
}

/** Each with its line feed. */
export function csvLines(entry: LedgerEntry, format: Format): string[] {
  return FORMATS[format].rows(entry).map((row) => `${row.map(cell).join()}\n`);
}

function cell(value: string): string {
  const text = String(value).replace(FORMULA, "'$&");
  return /[",;\n\r]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

function koinlyRow(one: LedgerEntry): string[] {
  const tag = KOINLY_TAGS[one.category]?.[one.received ? 0 : 1] ?? "";
  const amounts = [one.sent, one.sent_token, one.received, one.received_token];
  const transaction = /^0x\S*/.exec(one.reference)?.[0] ?? "";
  return [`${second(one)} UTC`, ...amounts, one.fee, one.fee_token, tag, note(one), transaction];
}

function bittytaxRow(one: LedgerEntry): string[] {
  const [came, went] = BITTYTAX_TYPES[one.category] ?? ["Deposit", "Withdrawal"];
  const amounts = [one.received, one.received_token, "", one.sent, one.sent_token, ""];
  const time = new Date(Number(one.time_ms)).toISOString().replace("Z", "000 UTC");
  const type = one.received ? came : went;
  return [type, ...amounts, one.fee, one.fee_token, "", "Outcry", time, note(one)];
}

/** A trade as it is; any other realised entry without its fee, and then the fee as an entry. */
function taxed(entry: LedgerEntry): LedgerEntry[] {
  const { category, sent, fee, fee_token } = entry;
  if (category === "unrealised") return [];
  if (category === "trade") return [entry];
  const hasFee = fee !== "" && fee !== sent;
  return [
    { ...entry, ...NO_FEE, sent: hasFee && sent ? plus(sent, `-${fee}`) : sent },
    ...(hasFee ? [entryOf({ ...entry, category: "fee" }, [`-${fee}`, fee_token])] : []),
  ].filter((one) => Number(one.received || one.sent));
}

function second({ time_ms }: LedgerEntry): string {
  return new Date(Number(time_ms)).toISOString().slice(0, 19).replace("T", " ");
}

function note({ type, market, reference }: LedgerEntry): string {
  return [type, market, reference].filter(Boolean).join(" / ");
}
