// The ways out of a position: closing it now, and its armed take-profits and stop-losses.

import { place, STEPS_MAX } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { t } from "../../app/texts.ts";
import { NOTHING, priceText, sizeText } from "../../market/figures.ts";
import { compareOrder } from "../../prices/orders.ts";
import { PriceCheck } from "../../prices/PriceCheck.tsx";
import { signed, toneOf } from "../../ui/format.ts";
import type { InMarket } from "../cells.tsx";
import { Errand } from "../Errand.tsx";
import { orders } from "../following.ts";
import { newClientId, type Order } from "../order.ts";
import type { Position } from "../own.ts";
import { Parts } from "../Parts.tsx";
import { StepField } from "../StepField.tsx";
import { sendOrder } from "../sending.ts";
import { steps } from "../ticket.ts";
import { money } from "../wording.ts";
import { estimate, type QuotesOf } from "./closing.ts";
import { type ExitKind, exitsAmong, lotsByTrigger } from "./protection.ts";

export interface Props {
  position: InMarket<Position>;
  onClose: () => void;
}

/** The triggers of a position's armed exits, each with its size if that is only a part. */
export function triggersText(position: InMarket<Position>, kind: ExitKind, except?: Order): string {
  const { grid } = position.listed;
  const exits = exitsAmong(ordersBeside(position), position.size, kind);
  return lotsByTrigger(exits.filter((order) => order !== except))
    .map(([trigger, size]) => {
      const price = priceText(grid, trigger);
      if (size >= Math.abs(position.size)) return price;
      return t("orders.protect.part", { price, size: sizeText(grid, size) });
    })
    .join(", ");
}

export function ordersBeside({ margin, market }: Position): Order[] {
  return orders.value.filter(
    (order) => order.account === margin.address && order.market === market,
  );
}

export function CloseDialog({ position, quotesOf, onClose }: Props & { quotesOf: QuotesOf }) {
  const { listed, market, margin, view } = position;
  const { grid } = listed;
  const held = Math.abs(position.size);
  const sizeTyped = useSignal(grid.size(held));
  const priceTyped = useSignal("");
  const lots = steps(grid.lots(sizeTyped.value));
  const price = steps(grid.ticks(priceTyped.value));
  const quotes = quotesOf(position);
  const isHalted = quotes.state === "halted";
  const isAtMarket = priceTyped.value.trim() === "" && !isHalted;
  const isValid = lots > 0 && lots <= held && (price > 0 || isAtMarket);
  const expected = estimate(position, quotes, isValid ? lots : 0, price);
  const kind = price ? "limit" : "market";
  const side = position.size > 0 ? "sell" : "buy";
  const comparison = compareOrder(undefined, {
    market: listed,
    order: { kind, side, price, size: lots },
    ...quotes,
    offers: isHalted ? [] : quotes.offers,
  });
  const close = () => {
    // All of it is all that it has when the order's turn comes.
    const size = lots === held && !price ? STEPS_MAX : lots;
    const order = { side, price, size, clientId: newClientId(kind) } as const;
    const account = margin.address;
    const action = place({ ...order, market: listed.id, reduceOnly: true });
    void sendOrder({ ...order, account, market, kind, trigger: 0 }, () => [{ account, action }]);
  };
  const tooMuch = t("orders.close.tooMuch", { held: sizeText(grid, held) });
  return (
    <Errand
      title={t("orders.close.title", { market })}
      verb={t(price || isHalted ? "orders.close.atPrice" : "orders.close.atMarket")}
      work={isValid ? close : null}
      onClose={onClose}
    >
      <StepField
        label={t("orders.column.size")}
        market={listed}
        measure="size"
        value={sizeTyped.value}
        problem={lots > held ? tooMuch : undefined}
        autofocus
        onValue={(text) => (sizeTyped.value = text)}
      />
      <Parts onPercent={(part) => (sizeTyped.value = grid.size(Math.ceil((held * part) / 100)))} />
      <StepField
        label={t("orders.column.price")}
        market={listed}
        measure="price"
        value={priceTyped.value}
        placeholder={isHalted ? "" : t("orders.form.atMarket")}
        from={(isHalted && quotes.index) || view.mark}
        onValue={(text) => (priceTyped.value = text)}
      />
      <Outcome position={position} {...expected} />
      {isValid && quotes.state && expected.lots < lots && (
        <p class="warning">{t("orders.close.thin", { size: sizeText(grid, expected.lots) })}</p>
      )}
      {isValid && <PriceCheck key={`${lots} ${price}`} of={comparison} />}
      {isHalted ? (
        <p class="warning">{t("orders.close.halted", { index: priceText(grid, quotes.index) })}</p>
      ) : (
        <p class="muted">{t("orders.close.about")}</p>
      )}
    </Errand>
  );
}

/** What closing so many lots would realise, if `ticks` is the sum of their prices; nothing for 0. */
export function Outcome(props: { position: InMarket<Position>; ticks: bigint; lots: number }) {
  const { listed, size, view } = props.position;
  const value = props.ticks * listed.grid.tickUnits * BigInt(Math.sign(size));
  const units = value - (BigInt(view.cost) * BigInt(props.lots)) / BigInt(Math.abs(size));
  return (
    <dl class="facts outcome">
      <dt>{t("orders.close.outcome")}</dt>
      <dd class={props.ticks ? toneOf(units) : ""}>
        {props.ticks ? signed(money(units, listed.quote)) : NOTHING}
      </dd>
    </dl>
  );
}
