// Sending a scale with the money for it.

import { place, together } from "@outcry/protocol";
import { SCALE_ORDERS_MAX } from "@outcry/protocol/splitting";
import { address } from "../../account/session.ts";
import { notify } from "../../app/notices.ts";
import { market } from "../../app/route.ts";
import { depth } from "../../market/quotes.ts";
import { type Costs, type Intent, sweep } from "../costs.ts";
import { drawing, freeUnits } from "../margin/backing.ts";
import { smaller } from "../margin/leverage.ts";
import { adding, leveraging } from "../margin/operations.ts";
import { newScaleName } from "../order.ts";
import { carryOut, carryOutAll, inTurn } from "../sending.ts";
import { setting, stake } from "../setting.ts";
import { failureText } from "../wording.ts";
import { t } from "./texts.ts";

export function sendScale(whole: Intent, orders: Intent[], costs: Costs): void {
  const { side, lifetime } = whole;
  const [shown, account, margin] = [market.value, address.value ?? "", stake.value];
  const { id, quote, symbol } = shown;
  const name = newScaleName(lifetime === "post_only" ? "post-only" : "limit", orders.length);
  const actions = orders.map((one, at) =>
    place({ ...one, market: id, clientId: `${name}-${at + 1}` }),
  );
  if (orders.length < SCALE_ORDERS_MAX && wouldRest(whole)) actions.push(together());
  const funding = () => {
    if (!margin) return side === "buy" ? drawing(quote, costs.total) : [];
    const topUp = smaller(costs.topUp, freeUnits(quote.id));
    return [...adding(account, quote, topUp), ...leveraging(account, shown, margin)];
  };
  inTurn(() => carryOutAll(funding(), () => carryOut(actions, account))).then(
    () => notify(t("split.placed", { count: orders.length, market: symbol })),
    (error) => notify(failureText(error), "error"),
  );
}

/**
 * Whether the exchange can place all or none. That is decided here: to sign the orders again after
 * a refusal would let a node have them placed twice.
 */
function wouldRest({ side, price, lifetime }: Intent): boolean {
  const [{ view }, { reopensMs }] = [market.value, depth.value];
  if (reopensMs || ("auction_ms" in view && view.auction_ms)) return false;
  return lifetime === "post_only" || !sweep(setting.value.offers, side, 1, price).lots;
}
