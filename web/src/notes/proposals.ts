// What the wallet shows before it sends anything, and the two ways to send: by proof or by account.

import { type Action, SCOPE, type Token } from "@outcry/protocol";
import { type Amount, type Order, quote, scoreOf, send, sums } from "@outcry/protocol/notes";
import type { PrivacyScore } from "@outcry/protocol/score";
import { presentOwner, withdrawingTrader } from "../account/owner.ts";
import { explain } from "../app/notices.ts";
import { drawing, spendableUnits } from "../orders/margin/backing.ts";
import { carryOutAll, inTurn } from "../orders/sending.ts";
import { type Cost, payAs } from "../shop/payer.ts";
import type { Figure } from "../ui/Report.tsx";
import type { Wallet, whileSending } from "./session.ts";
import { t } from "./texts.ts";
import { amountsText, amountText, factsOf, TOKENS } from "./wording.ts";

export interface Proposal {
  kind: Order["kind"] | "shield" | "ticket";
  facts: Figure[];
  warning?: string;
  /** Or why it could not be computed, which must not keep an owner from spending. */
  score?: PrivacyScore | string | null;
  run: Parameters<typeof whileSending>[0];
}

/** Propose to spend notes. */
export async function byProof(
  { holdings }: Wallet,
  wanted: Order,
  more: Figure[] = [],
): Promise<Proposal> {
  const quoted = await quote(holdings, wanted);
  const [{ order }, { proofs, fees, mixesOrigins }] = [quoted.pending, quoted.cost];
  const costs = [
    { name: t("notes.fees"), value: amountsText(fees) },
    { name: t("notes.proofs"), value: proofs },
  ];
  return {
    kind: order.kind,
    facts: [...factsOf(order), ...more, ...costs],
    warning: mixesOrigins && !("position" in order) ? t("notes.mixesOrigins") : "",
    score: await scoreOf(holdings, quoted.pending).catch(explain),
    run: (onStage) => send(holdings, quoted, onStage),
  };
}

/**
 * Propose that the connected account pays `amounts`, and a fee in the last of their tokens.
 * A note could be anybody's, so the account's wallet authorizes a key for this alone.
 */
export function byAccount(
  { holdings, signed }: Wallet,
  action: Action,
  amounts: Amount[],
  shown: Omit<Proposal, "run">,
): Proposal {
  const [owner, { token }] = [presentOwner(), amounts.at(-1) as Amount];
  const fee = { token, units: signed.fees[token] ?? 0n };
  const due = sums([...amounts, fee]);
  const short = due.find(({ token, units }) => units > spendableUnits(token));
  if (short) throw new Error(t("notes.account.short", { sum: amountText(short) }));
  const run: Proposal["run"] = async (onStage) => {
    await holdings.provingKeys(onStage);
    onStage("signing", 0, 0);
    const payer = await withdrawingTrader(owner, SCOPE.transfer);
    onStage("confirming", 0, 0);
    const spending = due.map(({ token, units }): Cost => [TOKENS[token] as Token, units]);
    const submit = () => payAs(payer, action, spending[0] as Cost);
    await inTurn(() =>
      carryOutAll(
        spending.flatMap((cost) => drawing(...cost)),
        submit,
      ),
    );
  };
  const costs = [
    { name: t("notes.from"), value: owner.account },
    { name: t("notes.fees"), value: amountText(fee) },
  ];
  return { ...shown, facts: [...shown.facts, ...costs], run };
}
