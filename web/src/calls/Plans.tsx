// The prices of larger calls, and buying a month.

import { type PriceList, Refused } from "@outcry/protocol";
import { useState } from "preact/hooks";
import { explain } from "../app/notices.ts";
import { feeMax } from "../app/pricing.ts";
import { tokenOf } from "../app/tokens.ts";
import { failureText } from "../orders/wording.ts";
import { amount, moment } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { buyMonth, loadPrices, loadSubscriptions, PLANS, type Plan } from "./subscriptions.ts";
import { t } from "./texts.ts";

const DOLLAR_DECIMALS = 6;

export function Plans({ account }: { account: string }) {
  const offer = useLoaded(() => Promise.all([loadPrices(), loadSubscriptions(account)]), [account]);
  const [isPaying, setPaying] = useState(false);
  const [problem, setProblem] = useState("");
  const buy = async (prices: PriceList, plan: Plan) => {
    setPaying(true);
    setProblem("");
    await buyMonth(prices, plan).catch((error) => setProblem(problemOf(error)));
    offer.again();
    setPaying(false);
  };
  return (
    <>
      <Loaded from={offer}>
        {([prices, owned]) =>
          prices === null ? (
            <p class="muted">{t("calls.plans.none")}</p>
          ) : (
            <table class="call-plans">
              <caption class="muted">{t("calls.plans")}</caption>
              <tbody>
                {PLANS.map((plan) => (
                  <PlanRow
                    key={plan}
                    plan={plan}
                    prices={prices}
                    untilMs={Number(owned?.[`${plan}_until_ms`] ?? 0)}
                    onBuy={isPaying ? undefined : () => buy(prices, plan)}
                  />
                ))}
              </tbody>
            </table>
          )
        }
      </Loaded>
      {problem && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
    </>
  );
}

/** The usual words for a code would call an open payment refused. */
function problemOf(error: unknown): string {
  return error instanceof Refused && error.isInDoubt ? explain(error) : failureText(error);
}

interface RowProps {
  plan: Plan;
  prices: PriceList;
  untilMs: number;
  onBuy?: () => void;
}

function PlanRow({ plan, prices, untilMs, onBuy }: RowProps) {
  const { decimals, symbol } = tokenOf(Number(prices.token));
  const fee = amount(feeMax(prices, Number(prices.table[plan])), decimals);
  const dollars = amount(prices.table[plan], DOLLAR_DECIMALS, 2);
  return (
    <tr>
      <th scope="row">
        {t(`calls.plan.${plan}`)}
        <p class="muted">{t(`calls.plan.${plan}.covers`, { dollars })}</p>
      </th>
      <td>
        {untilMs ? (
          t("calls.plan.until", { time: moment(untilMs) })
        ) : (
          <button type="button" disabled={!onBuy} onClick={onBuy}>
            {t("calls.plan.buy", { fee, symbol })}
          </button>
        )}
      </td>
    </tr>
  );
}
