// What the form sends: its order with the money for it, and a leverage as soon as it is chosen.

import type { Market, Refusal } from "@outcry/protocol";
import { address, trader } from "../../account/session.ts";
import { notify } from "../../app/notices.ts";
import { market } from "../../app/route.ts";
import { t } from "../../app/texts.ts";
import { priceText, sizeText } from "../../market/figures.ts";
import { opening } from "../composing.ts";
import { applyLeverage } from "../margin/adjusting.ts";
import { drawing, freeUnits, purchaseUnits, usesWholeBalance } from "../margin/backing.ts";
import { bandEdge, positive } from "../margin/leverage.ts";
import { margins } from "../margin/margins.ts";
import { newClientId } from "../order.ts";
import { inTurn, sendOrder } from "../sending.ts";
import {
  chosenLeverage,
  form,
  isCross,
  isIsolated,
  leverageKey,
  setting,
  stake,
  stakeIn,
  usedMargin,
} from "../setting.ts";
import { type Draft, judge, partOfMost, type Ticket } from "../ticket.ts";
import { failureText, moneyNeeded, paidToken } from "../wording.ts";

const BEYOND_BAND = "E253";
const LACKING = ["E105", "E213", "E214"];

export function sendTicket(ticket: Ticket): void {
  const { kind, side, price, size, trigger, costs } = ticket;
  const shown = market.value;
  // An order that brings money along for a subaccount is sent by the main account.
  const isolates = isIsolated.value && costs.topUp > 0n;
  const subaccount = isIsolated.value && !isolates ? usedMargin.value?.address : undefined;
  const sender = { account: subaccount ?? address.value ?? "", clientId: newClientId(kind) };
  const margin = stake.value && { stake: stake.value, isolates };
  const spent = spentUnits(shown, ticket);
  const sweptFrom = isCross.value && usesWholeBalance.value ? freeUnits(shown.quote.id) : 0n;
  const compose = () => {
    // An order that was still on its way may have moved the same dollars meanwhile.
    const topUp = positive(costs.topUp - positive(sweptFrom - freeUnits(shown.quote.id)));
    const funded = { ...ticket, costs: { ...costs, topUp } };
    return [...drawing(shown.quote, spent), ...opening(shown, funded, sender, margin)];
  };
  const [draft, key] = [form.value, leverageKey.value];
  void sendOrder({ ...sender, market: shown.symbol, kind, side, price, size, trigger }, compose, {
    movesMargin: costs.topUp > 0n || drawing(shown.quote, spent).length > 0,
    advise: (refusal) =>
      key === leverageKey.value && side === form.value.side ? advice(refusal, draft) : "",
  });
  const mayRest = ticket.lifetime !== "ioc" && costs.taken < size;
  if (ticket.stopLoss && mayRest) notify(t("orders.news.exitsWait"));
}

/** The free quote units that the form's order needs, other than for the cross margin. */
export function spentUnits({ kind, grid }: Market, ticket: Ticket): bigint {
  if (kind === "perpetual") return isIsolated.value ? ticket.costs.topUp : 0n;
  if (ticket.side === "buy") return purchaseUnits(grid, ticket);
  const { stopLossLimit: price = 0, stopLoss: trigger, size } = ticket;
  const buyBack = purchaseUnits(grid, { price, trigger, size });
  return positive(buyBack - ticket.costs.total);
}

/** Set the leverage now. If there is no margin yet to have it, it goes with the first order. */
export async function chooseLeverage(times: number): Promise<void> {
  const [shown, key, account] = [market.value, leverageKey.value, usedMargin.value?.address];
  const mark = stake.value?.mark ?? 0;
  const isWanted = () => chosenLeverage.value[key] === times;
  chosenLeverage.value = { ...chosenLeverage.value, [key]: times };
  if (!trader.value || shown.kind !== "perpetual") return;
  await inTurn(async () => {
    const margin = margins.value.find((one) => one.address === account);
    if (!margin || !isWanted()) return;
    try {
      await applyLeverage(shown, margin, { ...stakeIn(shown, margin), mark, chosen: times });
      notify(t("orders.leverage.set", { market: shown.symbol, times }));
    } catch (error) {
      notify(failureText(error), "error");
    }
    if (isWanted()) chosenLeverage.value = { ...chosenLeverage.value, [key]: undefined };
  });
}

/** The amounts that would do now for a refused order: the exchange tells only a code. */
function advice({ code }: Refusal, draft: Draft): string {
  const shown = market.value;
  if (code === BEYOND_BAND && stake.value) {
    const price = priceText(shown.grid, bandEdge(stake.value.mark, draft.side));
    return t("orders.advice.band", { price });
  }
  const missing = judge(draft, setting.value).ticket?.costs.missing;
  if (missing === undefined || !LACKING.includes(code)) return "";
  if (missing === 0n) return t("orders.advice.enough");
  return t("orders.advice.funds", {
    missing: moneyNeeded(missing, paidToken(shown, draft.side)),
    size: `${sizeText(shown.grid, partOfMost(100, draft, setting.value) ?? 0)} ${shown.base.symbol}`,
  });
}
