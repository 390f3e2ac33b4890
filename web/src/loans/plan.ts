// What a visitor wants to do: the command for it, and the position that it would leave.
//
// Nothing is sent from here. The checks are those of `features.loans.client.borrower`, without its fees.

import { formatUnits, parseUnits, type Token } from "@outcry/protocol";
import { Basis, type Holdings, owedUnits, roundedShares } from "@outcry/protocol/cover";
import { exactly, type Terms, whole } from "./terms.ts";
import { type TextKey, t } from "./texts.ts";

export const COMMANDS = {
  lend: ["lend"],
  redeem: ["lend", "redeem"],
  open: ["loan", "open"],
  add: ["loan", "add"],
  borrow: ["loan", "borrow"],
  repay: ["loan", "repay"],
  takeOut: ["loan", "take-out"],
} as const;
const ALL = "all";

export type Deed = keyof typeof COMMANDS;
type Amount = bigint | typeof ALL;

export interface Wish {
  deed: Deed;
  /** Of the pledge that is added or taken out. */
  slot: number;
  amount: string;
  /** null if no viewing key has shown it. */
  position: (Holdings & { number: number }) | null;
}

export interface Plan {
  /** Of the command; absent until the amount is one. */
  words?: string[];
  /** What is wrong with the amount's text. */
  problem?: string;
  after?: Holdings;
  /** Why the command would be refused now. */
  obstacle?: string;
}

export function movesPledge(operation: Deed): boolean {
  return operation === "add" || operation === "takeOut";
}

export function changesPosition(operation: Deed): boolean {
  return movesPledge(operation) || operation === "borrow" || operation === "repay";
}

export function tokenOf({ deed, slot }: Wish, { lent, pledged }: Terms): Token {
  return movesPledge(deed) ? (pledged[slot] as Token) : lent;
}

export function planOf(wish: Wish, terms: Terms): Plan {
  const { deed, position } = wish;
  if (deed === "open") return { words: [...COMMANDS.open], obstacle: againstOpening(terms) };
  const [token, text] = [tokenOf(wish, terms), wish.amount.trim().toLowerCase()];
  if (!text) return {};
  const amount = text === ALL && deed !== "borrow" ? ALL : parseUnits(text, token.decimals);
  if (!amount) return { problem: t("loans.amount.invalid", { places: token.decimals }) };
  const words = [
    ...COMMANDS[deed],
    amount === ALL ? ALL : formatUnits(amount, token.decimals),
    token.symbol,
    ...(position && changesPosition(deed) ? ["--position", String(position.number)] : []),
  ];
  if (!changesPosition(deed)) return { words, obstacle: againstLending(deed, amount, terms) };
  if (!position) return { words };
  const basis = basisOf(terms);
  const change = { add, borrow, repay, takeOut }[deed as "add"];
  return { words, ...change({ position, amount, slot: wish.slot, token, basis, terms }) };
}

/** The most that a position can borrow or give back now; null for other deeds. */
export function mostOf({ deed, slot, position }: Wish, terms: Terms): bigint | null {
  const basis = basisOf(terms);
  if (position && deed === "borrow") return basis.borrowable(position, whole(terms.lent));
  return position && deed === "takeOut" ? basis.removable(position, slot) : null;
}

/** The units by which a full tree raises the fee of a deed. */
export function surchargeOf({ deed, slot }: Wish, { view }: Terms): bigint {
  const asset = movesPledge(deed) ? view.pledges[slot] : undefined;
  return BigInt((deed === "add" ? asset?.add_surcharge : asset?.take_out_surcharge) ?? 0);
}

interface Change {
  position: Holdings;
  amount: Amount;
  slot: number;
  token: Token;
  basis: Basis;
  terms: Terms;
}

function basisOf({ quote, isGood, view }: Terms): Basis {
  const backing = view.pledges.map(({ backs_loans }) => backs_loans === true);
  return new Basis(quote, isGood, backing);
}

function againstOpening({ view }: Terms): string {
  return unless(view.watch_key !== null, "loans.no.watchKey");
}

function againstLending(operation: Deed, amount: Amount, terms: Terms): string {
  const { is_selling, are_lenders_waiting, lenders } = terms.view;
  if (is_selling) return t("loans.selling");
  const lacksPrice = BigInt(lenders.owed) && !terms.isGood;
  if (are_lenders_waiting) return t(lacksPrice ? "loans.no.prices" : "loans.no.calm");
  return operation === "redeem" && amount !== ALL ? againstPaying(amount, terms) : "";
}

function againstPaying(units: bigint, { view: { lenders }, lent }: Terms): string {
  return unless(units <= BigInt(lenders.cash), "loans.no.cash", exactly(lenders.cash, lent));
}

function add({ position, amount, slot, basis }: Change): Plan {
  if (amount === ALL) return {}; // it depends on the fees
  const after = withPledge(position, slot, amount);
  return { after, obstacle: unless(basis.allowsRelief(after), "loans.no.relief") };
}

function takeOut({ position, amount, slot, token, basis, terms }: Change): Plan {
  const held = position.pledges[slot] ?? 0n;
  const units = amount === ALL ? held : amount;
  if (!held || units > held)
    return { obstacle: t("loans.no.pledge", { sum: exactly(held, token) }) };
  const after = withPledge(position, slot, -units);
  return { after, obstacle: againstRisk(after, basis, terms) };
}

function borrow({ position, amount, basis, terms }: Change): Plan {
  const shares = roundedShares(amount as bigint, basis.index, whole(terms.lent));
  if (!shares) return { obstacle: t("loans.no.dollar") };
  const after = { ...position, debt: position.debt + shares };
  const units = owedUnits(shares, basis.index);
  return { after, obstacle: againstRisk(after, basis, terms) || againstPaying(units, terms) };
}

function repay({ position, amount, basis, terms: { lent } }: Change): Plan {
  const [owed, dollar] = [owedUnits(position.debt, basis.later), whole(lent)];
  if (!owed || (amount !== ALL && amount >= owed + dollar)) {
    return { obstacle: t("loans.no.debt", { sum: exactly(owed, lent) }) };
  }
  const isAll = amount === ALL || amount >= owed;
  const shares = isAll ? position.debt : roundedShares(amount, basis.index, dollar);
  if (!shares) return { obstacle: t("loans.no.dollar") };
  const after = { ...position, debt: shares < position.debt ? position.debt - shares : 0n };
  return { after, obstacle: unless(basis.allowsRelief(after), "loans.no.relief") };
}

function againstRisk(after: Holdings, basis: Basis, { isGood }: Terms): string {
  return unless(basis.allowsRisk(after), isGood ? "loans.no.cover" : "loans.no.prices");
}

function withPledge({ pledges, debt }: Holdings, slot: number, units: bigint): Holdings {
  return { pledges: pledges.with(slot, (pledges[slot] ?? 0n) + units), debt };
}

function unless(isFine: boolean, key: TextKey, sum = ""): string {
  return isFine ? "" : t(key, { sum });
}
