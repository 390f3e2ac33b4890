// The privacy score of a wallet's next step, from the stored log. No node learns the step.

import { hex } from "../codec.ts";
import { type PrivacyScore, Scorer } from "../funds/score.ts";
import type { PoolView } from "../views.ts";
import { archived } from "./archive.ts";
import type { Amount } from "./entries.ts";
import type { Holdings } from "./holdings.ts";
import type { Pending } from "./journal.ts";
import { nextStep } from "./orders.ts";

const scorers = new WeakMap<Holdings, Scorer>();

/** The wallet's scorer, after all entries that the wallet has read. */
export async function scorerOf(holdings: Holdings): Promise<Scorer> {
  const { scan } = await holdings.newest();
  const scorer = scorers.get(holdings) ?? new Scorer();
  scorers.delete(holdings); // a second caller must not read into it meanwhile
  await scorer.trail.owners.update(holdings.api);
  const own = new Set(scan.history.map(({ entry }) => entry));
  for await (const entry of archived(holdings, scorer.entries, scan.entries)) {
    scorer.read(entry, own.has(scorer.entries));
  }
  scorers.set(holdings, scorer);
  return scorer;
}

/** The score of a purchase, a redemption, or a withdrawal after either; else null. */
export async function scoreOf(
  holdings: Holdings,
  { order, fees }: Pending,
): Promise<PrivacyScore | null> {
  if (!["buyShares", "redeemShares", "withdraw"].includes(order.kind)) return null;
  const { scan } = await holdings.newest();
  if (scan.funds.length === 0) return null;
  const [scorer, view] = [await scorerOf(holdings), await holdings.api.get<PoolView>("/v1/pool")];
  const nowMs = Math.min(Number(view.time_ms), Date.now()); // a later time would hide warnings
  const outflow = ({ token, units }: Amount) => {
    const fee = fees.find((one) => one.token === token)?.units ?? 0n;
    return { token, out: units + fee, fee };
  };
  if (order.kind === "buyShares") return scorer.purchase(order.most.map(outflow), nowMs);
  if (order.kind === "withdraw") {
    return scorer.withdrawal(outflow({ ...order, units: order.size }), hex(order.recipient), nowMs);
  }
  return scorer.redemption(order.token, nextStep(order, order.size, { ...scan, fees }).size, nowMs);
}
