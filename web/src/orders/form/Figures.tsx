// What the order in the form would cost and leave. No node is asked: the order is not sealed yet.

import { Fragment } from "preact";
import { isOpened } from "../../account/session.ts";
import { market } from "../../app/route.ts";
import { type TextKey, t } from "../../app/texts.ts";
import { NOTHING, priceText, sizeText } from "../../market/figures.ts";
import { perpetual } from "../../market/quotes.ts";
import { drawnUnits, usesWholeBalance } from "../margin/backing.ts";
import { closable, liquidationAfter } from "../margin/leverage.ts";
import { form, isCross, judgement, setting, stake, usedMargin } from "../setting.ts";
import type { Ticket } from "../ticket.ts";
import { feeToken, money } from "../wording.ts";
import { spentUnits } from "./submitting.ts";

export function Figures() {
  const shown = market.value;
  const { ticket } = judgement.value;
  const liquidation = foreseenLiquidation();
  const facts: [TextKey, string | undefined][] = [
    ["orders.figure.total", ticket && money(ticket.costs.total, shown.quote)],
    ["orders.figure.fee", ticket && money(ticket.costs.fee, feeToken(shown, ticket.side))],
    ["orders.figure.worst", ticket && worstText(ticket)],
  ];
  if (form.value.sizeIn === "quote") {
    const size = ticket && `${sizeText(shown.grid, ticket.size)} ${shown.base.symbol}`;
    facts.unshift(["orders.column.size", size]);
  }
  if (stake.value) {
    const never = liquidation === null ? t("orders.figure.never") : undefined;
    facts.push(
      ["orders.figure.margin", ticket && money(ticket.costs.margin, shown.quote)],
      ["orders.figure.liquidation", never ?? priceText(shown.grid, liquidation)],
    );
  }
  const drawn = ticket && drawnUnits(shown.quote.id, spentUnits(shown, ticket));
  if (drawn) facts.push(["orders.figure.drawn", money(drawn, shown.quote)]);
  const warning = lateStop(ticket, liquidation) || stateText();
  return (
    <>
      <dl class="facts">
        {facts.map(([name, value]) => (
          <Fragment key={name}>
            <dt>{t(name)}</dt>
            <dd>{value ?? NOTHING}</dd>
          </Fragment>
        ))}
        {stake.value && <Backing topUp={ticket?.costs.topUp} />}
      </dl>
      {warning && <p class="warning">{warning}</p>}
      {!shown.isFounding && <p class="muted">{t("orders.figure.laterMarket")}</p>}
    </>
  );
}

/** All that the position can lose, and for a cross position the choice of that. */
export function Backing({ topUp = setting.value.backing }: { topUp?: bigint }) {
  const units = BigInt(usedMargin.value?.equity ?? 0) + topUp;
  return (
    <>
      <dt class="backing">
        {t("orders.column.backing")}
        {isCross.value && (
          <label class="check" title={t("orders.backing.about")}>
            <input
              type="checkbox"
              checked={usesWholeBalance.value}
              onChange={() => (usesWholeBalance.value = !usesWholeBalance.value)}
            />
            {t("orders.backing.whole")}
          </label>
        )}
      </dt>
      <dd>{units ? money(units, market.value.quote) : NOTHING}</dd>
    </>
  );
}

function worstText({ price }: Ticket): string {
  return price ? priceText(market.value.grid, price) : t("orders.figure.anyPrice");
}

function stateText(): string {
  const state = perpetual.value?.state ?? "good";
  return state === "good" ? "" : t(`orders.state.${state}`);
}

function lateStop(ticket: Ticket | undefined, liquidation: number | null | undefined): string {
  if (!ticket?.stopLoss || !liquidation) return "";
  const beyond = liquidation - ticket.stopLoss;
  return (ticket.side === "buy" ? beyond : -beyond) >= 0 ? t("orders.figure.lateStop") : "";
}

/** Undefined for a stop: its position depends on a book and a margin that are not there yet. */
function foreseenLiquidation(): number | null | undefined {
  const { ticket, obstacle } = judgement.value;
  if (!stake.value || !isOpened.value || !ticket || ticket.trigger || obstacle) return undefined;
  const { side, size, reduceOnly, costs } = ticket;
  const lots = reduceOnly ? Math.min(size, closable(stake.value, side)) : size;
  const sign = side === "buy" ? 1 : -1;
  const paid = ((BigInt(sign) * costs.total + costs.fee) * BigInt(lots)) / BigInt(size);
  const filling = { lots: sign * lots, cash: costs.topUp - paid };
  return liquidationAfter(usedMargin.value, stake.value, filling);
}
