// The button that says which order it sends, or leads to the step that is missing for that.

import { isContract, trader, wallet } from "../../account/session.ts";
import { market } from "../../app/route.ts";
import { t } from "../../app/texts.ts";
import { priceText, sizeText } from "../../market/figures.ts";
import type { Intent } from "../costs.ts";
import { form } from "../setting.ts";
import type { Ticket } from "../ticket.ts";

export const FORM_ID = "order-fields";

type Described = Intent &
  Partial<Pick<Ticket, "when" | "takeProfit" | "stopLoss">> & { kind: Ticket["kind"] | "scale" };

/** `order` is the very value that the form sends; there is none while the form is incomplete. */
export function Send({ order }: { order: Described | null | undefined }) {
  if (!trader.value) {
    const step = wallet.value ? "orders.form.enable" : "orders.form.connect";
    return (
      <button type="submit" class="primary send">
        {t(isContract.value ? "account.contract.noTrading" : step)}
      </button>
    );
  }
  const { grid, base } = market.value;
  const { side } = order ?? form.value;
  const deal = t(`orders.form.${side}`, { base: base.symbol });
  const name =
    order?.when && order.trigger
      ? t(`orders.trigger.${order.when}`, { limit: deal, trigger: priceText(grid, order.trigger) })
      : deal;
  return (
    <button type="submit" class={`${side} send`}>
      {name} {order && <small>{termsText(order)}</small>}
    </button>
  );
}

function termsText(order: Described): string {
  const { kind, lifetime, reduceOnly, takeProfit, stopLoss } = order;
  const { grid } = market.value;
  const figures = { size: sizeText(grid, order.size), price: priceText(grid, order.price) };
  const isSplit = kind === "twap" || kind === "scale";
  const isMarket = kind === "market" || !order.price;
  const terms = [
    isSplit
      ? t("orders.form.split", { ...figures, kind: t(`orders.kind.${kind}`) })
      : t(isMarket ? "orders.form.market" : "orders.form.limit", figures),
    lifetime === "post_only" && t("orders.kind.post-only"),
    lifetime === "ioc" && !isMarket && !isSplit && t("orders.kind.ioc"),
    reduceOnly && t("orders.more.reduceOnly"),
    takeProfit && t("orders.form.takeProfit", { price: priceText(grid, takeProfit) }),
    stopLoss && t("orders.form.stopLoss", { price: priceText(grid, stopLoss) }),
  ];
  return terms.filter(Boolean).join(" · ");
}
