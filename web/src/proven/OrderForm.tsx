// An order in a proven market, with the two amounts that its second signature guarantees.

import { STEPS_MAX } from "@outcry/protocol";
import { limitAmounts, placeProven } from "@outcry/protocol/states";
import { useSignalEffect } from "@preact/signals";
import { presentOwner } from "../account/owner.ts";
import { Available } from "../available/Available.tsx";
import { availability } from "../available/availability.ts";
import { priceText, sizeText } from "../market/figures.ts";
import { levels } from "../market/quotes.ts";
import { marketLimit } from "../orders/costs.ts";
import { draft, edit, isFormOpen, turnTo } from "../orders/draft.ts";
import { Price, suggestPrice } from "../orders/form/Price.tsx";
import { highest } from "../orders/margin/leverage.ts";
import { opposite } from "../orders/order.ts";
import { Parts } from "../orders/Parts.tsx";
import { StepField } from "../orders/StepField.tsx";
import { carryOut } from "../orders/sending.ts";
import { steps } from "../orders/ticket.ts";
import { OrderPriceCheck } from "../prices/PriceCheck.tsx";
import { Choice } from "../ui/Choice.tsx";
import { percent } from "../ui/format.ts";
import { Facts } from "../ui/Report.tsx";
import { Form } from "./controls.tsx";
import { sign } from "./signing.ts";
import { FEE_PPM_MAX, type ProvenMarket } from "./terms.ts";
import { t } from "./texts.ts";
import { sumText } from "./wording.ts";

const SPANS_S = { gtc: 86_400, post_only: 86_400, ioc: 60 }; // until an order expires
const SIDES = (["buy", "sell"] as const).map((value) => ({
  value,
  label: t(`orders.side.${value}`),
  tone: value,
}));
const LIFETIMES = (["gtc", "post_only", "ioc"] as const).map((value) => ({
  value,
  label: t(`proven.lifetime.${value}`),
}));

const TYPES = (["limit", "market"] as const).map((value) => ({
  value,
  label: t(`orders.kind.${value}`),
}));

export function OrderForm({ market, waits }: { market: ProvenMarket; waits: boolean }) {
  const { base, quote, grid, feePpm } = market;
  const { side, type, price, size, lifetime } = draft.value;
  useSignalEffect(suggestPrice);
  const offers = levels(opposite(side));
  const limitFor = (lots: number) =>
    type === "market" ? marketLimit(offers, side, lots) : steps(grid.ticks(price));
  const amountsFor = (lots: number) => limitAmounts(market, side, limitFor(lots), lots);
  const lots = steps(grid.lots(size));
  const [ticks, amounts] = [limitFor(lots), amountsFor(lots)];
  const [sold, bought] = side === "buy" ? [quote, base] : [base, quote];
  const free = availability(sold.id, "proven").units;
  const choosePart = (part: number) => {
    const most = limitFor(1) && highest(STEPS_MAX, (lots) => amountsFor(lots).most <= free);
    edit({ size: grid.size(Math.floor((most * part) / 100)) });
  };
  const chosen = type === "market" ? "ioc" : lifetime;
  const send = async () => {
    if (type === "market" && offers.length === 0) throw new Error(t("orders.stop.noOffers"));
    if (!ticks || !lots) throw new Error(t("proven.order.incomplete"));
    if (amounts.most > free) throw new Error(t("proven.order.short", { sum: sumText(free, sold) }));
    if (feePpm > FEE_PPM_MAX) throw new Error(t("proven.order.feeHigh"));
    const owner = presentOwner();
    const { consent } = await sign(owner, [base, quote], amounts, SPANS_S[chosen]);
    await carryOut([placeProven(consent, chosen)], owner.account);
    edit({ size: "" });
    isFormOpen.value = false;
  };
  const facts = [
    { name: t("proven.order.fee"), value: percent(feePpm, 3) },
    { name: t("proven.order.most"), value: sumText(amounts.most, sold) },
    { name: t("proven.order.least"), value: sumText(amounts.least, bought) },
  ];
  const terms = t(type === "market" ? "proven.order.market" : "orders.form.limit", {
    size: sizeText(grid, lots),
    price: priceText(grid, ticks),
  });
  const manner = type === "limit" && chosen !== "gtc" && ` · ${t(`proven.lifetime.${chosen}`)}`;
  const action = (
    <>
      {t(`orders.form.${side}`, { base: base.symbol })}{" "}
      {ticks > 0 && lots > 0 && (
        <small>
          {terms}
          {manner}
        </small>
      )}
    </>
  );
  return (
    <div class="order-form proven">
      <Form action={action} tone={`${side} send`} disabled={waits} onSubmit={send}>
        <div class="kinds">
          <Choice label={t("orders.column.side")} options={SIDES} value={side} onValue={turnTo} />
          <Choice
            label={t("orders.column.kind")}
            options={TYPES}
            value={type}
            onValue={(type) => edit({ type })}
          />
        </div>
        <Available token={sold} place="proven" />
        <Price />
        <StepField
          label={t("orders.column.size")}
          market={market}
          measure="size"
          placeholder={grid.size(0)}
          value={size}
          onValue={(size) => edit({ size })}
        />
        <Parts onPercent={choosePart} />
        {type === "limit" && (
          <Choice
            label={t("orders.lifetime")}
            options={LIFETIMES}
            value={lifetime}
            onValue={(lifetime) => edit({ lifetime })}
          />
        )}
        <OrderPriceCheck
          market={market}
          order={{ side, price: ticks, size: lots, kind: type }}
          offers={offers}
        />
      </Form>
      <Facts facts={facts} />
      <p class="warning">{t("proven.key.warning")}</p>
    </div>
  );
}
