// Notices for conversions and positions, with the amounts that the exchange has executed.

import { type EventView, eventsOf } from "@outcry/protocol";
import { network } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { hasText, t } from "../app/texts.ts";
import { pairText, sumText } from "./wording.ts";

export function announceLiquidity(event: EventView): void {
  for (const { given_token, given, got_token, got } of eventsOf([event], "converted")) {
    notify(
      t("swap.news", { given: sumText([[given_token, given]]), got: sumText([[got_token, got]]) }),
    );
  }
  const added = eventsOf([event], "liquidity_added").map((one) => ({ ...one, reason: "added" }));
  for (const change of [...added, ...eventsOf([event], "liquidity_removed")]) {
    const [market, key] = [network.market(change.market), `liquidity.news.${change.reason}`];
    if (market?.kind !== "spot" || !hasText(key)) continue;
    notify(t(key, { market: market.symbol, sum: pairText(market, change) }));
  }
}
