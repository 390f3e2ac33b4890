// Amounts and orders as people read and write them.

import { hex, parseUnits, type Token } from "@outcry/protocol";
import { ALL, type Amount, addressText, type Order } from "@outcry/protocol/notes";
import { network } from "../app/connection.ts";
import { exactly } from "../loans/terms.ts";
import { grouped } from "../ui/format.ts";
import type { Figure } from "../ui/Report.tsx";
import { tamed } from "../ui/Written.tsx";
import { t } from "./texts.ts";

/** Those that notes can hold, beside shares. */
export const TOKENS = network.tokens.filter(({ isFounding }) => isFounding);
export const LENDERS_SHARES = TOKENS.length;

export function amountText({ token, units }: Amount): string {
  const known = TOKENS[token];
  if (known) return exactly(units, known);
  const values = { count: grouped(String(units)), fund: token };
  return t(token === LENDERS_SHARES ? "notes.shares.lenders" : "notes.shares.fund", values);
}

export function amountsText(amounts: readonly Amount[]): string {
  return amounts.map(amountText).join(" + ");
}

/** The units that were typed, or `ALL`. Throws a sentence for anything else. */
export function readUnits(text: string, { decimals }: Token): bigint {
  const units = text.trim().toLowerCase() === "all" ? ALL : parseUnits(text.trim(), decimals);
  if (!units) throw new Error(t("notes.amount.invalid", { places: decimals }));
  return units;
}

/** What an order does. The size of a loan is in shares of debt, and is left out. */
export function factsOf(order: Order): Figure[] {
  const hasAmount = order.kind !== "open" && !("dollar" in order);
  return [
    hasAmount && { name: t("notes.amount"), value: amountText({ ...order, units: order.size }) },
    "payee" in order && { name: t("notes.to"), value: addressText(order.payee) },
    "recipient" in order && { name: t("notes.to"), value: hex(order.recipient) },
    "memo" in order && order.memo !== "" && { name: t("notes.memo"), value: tamed(order.memo) },
    "position" in order && { name: t("notes.position"), value: order.position },
    "most" in order && { name: t("notes.funds.most"), value: amountsText(order.most) },
  ].filter((fact) => fact !== false);
}
