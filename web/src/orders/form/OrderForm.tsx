// The order form. What it would send is in setting.ts; this is how that looks.

import { useSignal, useSignalEffect } from "@preact/signals";
import { useRef } from "preact/hooks";
import { askToConnect, trader } from "../../account/session.ts";
import { market } from "../../app/route.ts";
import { t } from "../../app/texts.ts";
import { SENT_LEVELS_MAX } from "../../market/depth.ts";
import { perpetual } from "../../market/quotes.ts";
import { OrderPriceCheck } from "../../prices/PriceCheck.tsx";
import { Choice } from "../../ui/Choice.tsx";
import { lazy } from "../../ui/lazy.tsx";
import { draft, edit, isFormOpen, turnTo } from "../draft.ts";
import { MarginDialog } from "../margin/dialogs.ts";
import { form, judgement, setting, usedMargin } from "../setting.ts";
import { type Ticket, UNSET } from "../ticket.ts";
import { lotsText } from "../wording.ts";
import { Figures } from "./Figures.tsx";
import { Funds, MarginChoice } from "./Funds.tsx";
import { Hindrance } from "./Hindrance.tsx";
import { More } from "./More.tsx";
import { Price, suggestPrice } from "./Price.tsx";
import { FORM_ID, Send } from "./Send.tsx";
import { Size } from "./Size.tsx";
import { useShortcuts } from "./shortcuts.ts";
import { sendTicket } from "./submitting.ts";
import "../orders.css";

const SPLIT_FORMS = {
  twap: lazy(async () => (await import("../split/TwapForm.tsx")).TwapForm),
  scale: lazy(async () => (await import("../split/ScaleForm.tsx")).ScaleForm),
};

export function OrderForm() {
  const isMoving = useSignal(false);
  const margin = isMoving.value && usedMargin.value;
  const Split = draft.value.split && SPLIT_FORMS[draft.value.split];
  useSignalEffect(suggestPrice);
  return (
    <>
      <div class="order-form">
        <Kinds />
        <Funds onMove={() => (isMoving.value = true)} />
        {Split ? <Split key={market.value.symbol} /> : <Form />}
      </div>
      {margin && <MarginDialog margin={margin} onClose={() => (isMoving.value = false)} />}
    </>
  );
}

function Form() {
  const element = useRef<HTMLFormElement>(null);
  const sizeInput = useRef<HTMLInputElement>(null);
  useShortcuts(element, sizeInput);

  // The button is worded from this ticket, and no other is sent.
  const [drawn, { ticket, obstacle, unread }] = [draft.value, judgement.value];
  const submit = (event: Event) => {
    event.preventDefault();
    if (!trader.value) return askToConnect();
    if (draft.peek() !== drawn) return; // two clicks can come before the next drawing
    if (!ticket || obstacle) {
      if (drawn.trigger || drawn.takeProfit || drawn.stopLoss) edit({ hasMore: true });
      return lacking(element.current, unread === "size" ? sizeInput.current : null)?.focus();
    }
    sendTicket(ticket);
    edit(UNSET);
    isFormOpen.value = false;
  };
  // Its limit is only a guard against a gap, and no price that the trader has chosen.
  const isStopAtMarket = ticket?.kind === "stop" && form.value.type === "market";
  return (
    <form id={FORM_ID} ref={element} class="order-fields" onSubmit={submit}>
      <Price />
      <Size inputRef={sizeInput} />
      <More />
      <div class="objections" aria-live="polite">
        {obstacle && <Hindrance obstacle={obstacle} ticket={ticket} />}
        {!obstacle && ticket && <Shortfall ticket={ticket} />}
      </div>
      <OrderPriceCheck
        market={market.value}
        order={obstacle || isStopAtMarket ? undefined : ticket}
        offers={setting.value.offers}
        index={perpetual.value?.index}
      />
      <Send order={ticket} />
      <Figures />
    </form>
  );
}

function Kinds() {
  const { side, type, split } = form.value;
  const sides = (["buy", "sell"] as const).map((value) => {
    return { value, tone: value, label: t(`orders.side.${value}`) };
  });
  const types = (["limit", "market", "twap", "scale"] as const).map((value) => {
    return { value, label: t(`orders.kind.${value}`) };
  });
  return (
    <>
      {market.value.kind === "perpetual" && <MarginChoice />}
      <div class="kinds">
        <Choice
          form={FORM_ID}
          label={t("orders.column.side")}
          options={sides}
          value={side}
          onValue={turnTo}
        />
        <Choice
          form={FORM_ID}
          label={t("orders.column.kind")}
          options={types}
          value={split ?? type}
          onValue={(chosen) =>
            chosen === "limit" || chosen === "market"
              ? edit({ type: chosen, split: null })
              : edit({ type: "limit", split: chosen, size: "" })
          }
        />
      </div>
    </>
  );
}

function Shortfall({ ticket: { lifetime, trigger, costs, size, reduceOnly } }: { ticket: Ticket }) {
  if (lifetime !== "ioc" || trigger || reduceOnly || costs.taken >= size) return null;
  const offered = `${lotsText(market.value, costs.taken)} ${market.value.base.symbol}`;
  const { offers } = setting.value; // a pool fills all levels that a node sends
  const seen = offers.reduce((lots, [, level]) => lots + level, 0);
  const goesOn = offers.length >= SENT_LEVELS_MAX && costs.taken === seen;
  return <p class="warning">{t(goesOn ? "orders.form.deep" : "orders.form.thin", { offered })}</p>;
}

/** The field that keeps the form from being sent. */
function lacking(form: HTMLFormElement | null, otherwise: HTMLElement | null) {
  const wrong = form?.querySelector<HTMLElement>("[aria-invalid=true]");
  return wrong ?? otherwise ?? form?.querySelector<HTMLElement>(".field input:enabled");
}
