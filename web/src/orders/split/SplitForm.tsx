// What the forms of TWAP and scaled orders share: the size, the money for it, and sending once.

import { parseUnits, STEPS_MAX } from "@outcry/protocol";
import type { Signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { address, askToConnect, trader } from "../../account/session.ts";
import { market } from "../../app/route.ts";
import { NOTHING } from "../../market/figures.ts";
import { perpetual } from "../../market/quotes.ts";
import { OrderPriceCheck } from "../../prices/PriceCheck.tsx";
import { Facts, type Figure } from "../../ui/Report.tsx";
import type { Costs, Intent } from "../costs.ts";
import { draft, isFormOpen } from "../draft.ts";
import { Backing } from "../form/Figures.tsx";
import { Lack } from "../form/Hindrance.tsx";
import { FORM_ID, Send } from "../form/Send.tsx";
import { drawnUnits } from "../margin/backing.ts";
import { highest } from "../margin/leverage.ts";
import { Parts } from "../Parts.tsx";
import { StepField } from "../StepField.tsx";
import { isIsolated, setting } from "../setting.ts";
import { steps } from "../ticket.ts";
import { feeToken, money } from "../wording.ts";
import { t } from "./texts.ts";
import "./split.css";

interface Props {
  size: Signal<string>;
  /** The whole order at its worst price. */
  order: Intent;
  /** Null while a field other than the size is missing or wrong. */
  costsFor: ((lots: number) => Costs) | null;
  /** Why it cannot be sent, other than for money. */
  obstacle: string;
  facts: Figure[];
  preview: ComponentChildren;
  onSend: (costs: Costs) => void;
  children: ComponentChildren;
}

export function SplitForm({ size, order, costsFor, facts, preview, onSend, ...props }: Props) {
  const shown = market.value;
  const costs = order.size ? costsFor?.(order.size) : undefined;
  const obstacle = marginObstacle() || props.obstacle;
  const most = () => (costsFor ? highest(STEPS_MAX, (lots) => costsFor(lots).hasSpare) : 0);
  const choose = (percent: number) => {
    if (!address.value) return askToConnect();
    const lots = Math.floor((most() * percent) / 100);
    size.value = lots ? shown.grid.size(lots) : "";
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (!trader.value) return askToConnect();
    // The size is read anew: two clicks can come before the next drawing.
    if (!costs || costs.missing || obstacle || steps(shown.grid.lots(size.peek())) !== order.size) {
      return lacking(event.currentTarget as HTMLFormElement)?.focus();
    }
    onSend(costs);
    size.value = "";
    isFormOpen.value = false;
  };
  return (
    <form id={FORM_ID} class="order-fields" onSubmit={submit}>
      {props.children}
      <StepField label={t("orders.column.size")} market={shown} measure="size" {...bound(size)} />
      <Parts onPercent={choose} />
      <div class="objections" aria-live="polite">
        {obstacle ? (
          <p class="problem">{obstacle}</p>
        ) : (
          address.value &&
          costs &&
          costs.missing > 0n && (
            <Lack missing={costs.missing} most={most()} onMost={() => choose(100)} />
          )
        )}
      </div>
      <OrderPriceCheck
        market={shown}
        order={costs && !obstacle ? order : undefined}
        offers={setting.value.offers}
        index={perpetual.value?.index}
      />
      <Send order={costs && { ...order, kind: draft.value.split ?? "limit" }} />
      <Facts
        facts={[...facts, ...costFacts(costs)].map(({ name, value }) => ({
          name,
          value: costs ? value : NOTHING,
        }))}
      />
      {setting.value.stake && (
        <dl class="facts">
          <Backing topUp={costs?.topUp} />
        </dl>
      )}
      {!obstacle && preview}
      {!shown.isFounding && <p class="muted">{t("orders.figure.laterMarket")}</p>}
    </form>
  );
}

export function bound(text: Signal<string>) {
  return { value: text.value, onValue: (typed: string) => (text.value = typed) };
}

/** The number from 2 to `most` that a text means, or 0. */
export function countIn(text: string, most: number): number {
  const count = Number(parseUnits(text, 0));
  return count >= 2 && count <= most ? count : 0;
}

function marginObstacle(): string {
  if (isIsolated.value) return t("split.isolated");
  return setting.value.stake?.mark === 0 ? t("orders.stop.noPrice") : "";
}

function costFacts(costs: Costs | undefined): Figure[] {
  const [shown, { side, split }] = [market.value, draft.value];
  const { total = 0n, fee = 0n, margin = 0n } = costs ?? {};
  const facts = [
    {
      name: t(split === "twap" ? "split.total" : "orders.figure.total"),
      value: money(total, shown.quote),
    },
    { name: t("orders.figure.fee"), value: money(fee, feeToken(shown, side)) },
  ];
  if (shown.kind === "perpetual")
    return [...facts, { name: t("orders.figure.margin"), value: money(margin, shown.quote) }];
  const drawn = side === "buy" && drawnUnits(shown.quote.id, total);
  return drawn
    ? [...facts, { name: t("orders.figure.drawn"), value: money(drawn, shown.quote) }]
    : facts;
}

/** The first field that is wrong, or empty without a default. */
function lacking(form: HTMLFormElement): HTMLInputElement | undefined {
  const fields = [...form.querySelectorAll<HTMLInputElement>(".field input")];
  return fields.find((one) => one.ariaInvalid === "true" || !(one.value || one.placeholder));
}
