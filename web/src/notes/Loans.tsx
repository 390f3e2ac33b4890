// Carries out what the page of loans has planned.

import { unhex } from "@outcry/protocol";
import { owedUnits, up } from "@outcry/protocol/cover";
import { ALL, type Order } from "@outcry/protocol/notes";
import { type Plan, tokenOf, type Wish } from "../loans/plan.ts";
import { type Terms, whole } from "../loans/terms.ts";
import { money } from "../orders/wording.ts";
import { Facts, type Figure } from "../ui/Report.tsx";
import { byProof } from "./proposals.ts";
import { ReviewedForm, UnderWay } from "./Review.tsx";
import { heldUnits, type Wallet, wallet } from "./session.ts";
import { t } from "./texts.ts";
import { amountText, LENDERS_SHARES, readUnits } from "./wording.ts";

interface Props {
  wish: Wish;
  plan: Plan;
  terms: Terms;
  /** What the position would be afterwards. */
  outcome: Figure[];
  onSent: () => void;
}

export function LoanForm(props: Props) {
  const [own, { wish, plan, terms, outcome, onSent }] = [wallet.value, props];
  if (!own) return null;
  const { value, supply } = terms.view.lenders;
  const worth = (shares: bigint) => (shares * BigInt(value)) / (BigInt(supply) || 1n);
  const [lent, token] = [worth(heldUnits(own, LENDERS_SHARES)), tokenOf(wish, terms).id];
  const propose = async () => {
    if (plan.obstacle || plan.problem) return; // the planner shows it
    const order = orderOf(own, props);
    const about = (units: bigint) => ({ name: t("notes.worth"), value: money(units, terms.lent) });
    if (order.kind === "redeem")
      return byProof(own, order, [about(order.size === ALL ? lent : worth(order.size))]);
    const debt = "dollar" in order ? [about(owedUnits(order.size, terms.quote.index))] : [];
    return byProof(own, order, [...debt, ...outcome]);
  };
  const facts = [
    { name: t("notes.inNotes"), value: amountText({ token, units: heldUnits(own, token) }) },
    { name: t("notes.lent"), value: money(lent, terms.lent) },
  ];
  return (
    <>
      <ReviewedForm key={wish.deed} propose={propose} onSent={onSent}>
        <Facts facts={facts} />
      </ReviewedForm>
      <UnderWay wallet={own} />
    </>
  );
}

export function orderOf(own: Wallet, { wish, plan: { after }, terms }: Props): Order {
  const [{ deed: kind, slot, position }, { view, lent, pledged }] = [wish, terms];
  if (kind === "open") {
    const rich = pledged.find(({ id }) => heldUnits(own, id) > 2n * (own.signed.fees[id] ?? 0n));
    return { kind, token: (rich ?? lent).id, size: 1n, watchKey: unhex(view.watch_key ?? "") };
  }
  const [token, size] = [tokenOf(wish, terms).id, readUnits(wish.amount, tokenOf(wish, terms))];
  if (kind === "lend") return { kind, token, size, into: LENDERS_SHARES };
  if (kind === "redeem") {
    const { value, supply } = view.lenders;
    const shares = size === ALL ? ALL : up(size * BigInt(supply), BigInt(value) || 1n);
    return { kind, token: LENDERS_SHARES, size: shares, feeToken: token };
  }
  if (!position) throw new Error(t("notes.position.none"));
  const target = { token, position: position.number };
  if (kind === "add") return { kind, ...target, slot, size };
  if (kind === "takeOut")
    return { kind, ...target, slot, size: size === ALL ? (position.pledges[slot] ?? 0n) : size };
  const more = (after ?? position).debt - position.debt;
  const shares = { dollar: whole(lent), index: terms.quote.index };
  return { kind, ...target, ...shares, size: kind === "borrow" ? more : -more };
}
