// The funds of a new position, a new range or an increase, and all that is about to be sent.

import { formatUnits, parseUnits } from "@outcry/protocol";
import { costOf, type Deposit, impactPpm, type Pair, tokensIn } from "@outcry/protocol/liquidity";
import { useMemo } from "preact/hooks";
import { Problem } from "../account/attempt.tsx";
import { Available } from "../available/Available.tsx";
import { priceText } from "../market/figures.ts";
import { money, moneyNeeded } from "../orders/wording.ts";
import { Choice } from "../ui/Choice.tsx";
import { Field } from "../ui/Field.tsx";
import { percent } from "../ui/format.ts";
import { Card, Facts, type Figure } from "../ui/Report.tsx";
import { Check, Instead, PoolForm, type Submission, slippagePpm } from "./controls.tsx";
import { actionsOf, amountInstead, DEPOSIT_SIZES_MIN, type Draft } from "./draft.ts";
import { type Position, payoutOf } from "./position.ts";
import type { Editing } from "./RangeCard.tsx";
import { send } from "./sending.ts";
import { t } from "./texts.ts";
import { pairText, rangeText } from "./wording.ts";

interface Props extends Editing {
  draft: Draft;
  moved: Position | undefined;
  isStale: boolean;
  onDone: () => void;
}

const TOKENS = ["base", "quote"] as const;
const COVER_PARTS = 10n; // one of so many of the quote deposit is set aside

export function DepositCard(props: Props) {
  const { moved, onDone } = props;
  const cancel = moved && (
    <button type="button" onClick={onDone}>
      {t("liquidity.move.cancel")}
    </button>
  );
  return (
    <Card title={t(moved ? "liquidity.move" : "liquidity.new")} beside={cancel}>
      <DepositForm {...props} />
    </Card>
  );
}

export function DepositForm(props: Props) {
  const { pool, draft, plan, moved, isStale, edit } = props;
  const instead = useMemo(
    () => (moved ? null : amountInstead(pool, draft, plan, slippagePpm.value)),
    [plan],
  );
  return (
    <PoolForm
      verb={t(moved ? "liquidity.move.send" : "liquidity.add")}
      submission={submissionOf(props)}
      isStale={isStale}
    >
      {moved ? (
        <p>
          {t("liquidity.move.about", {
            number: moved.number,
            sum: pairText(moved.market, payoutOf(moved)),
          })}
        </p>
      ) : (
        <Funds {...props} />
      )}
      {moved && <Forfeits position={moved} />}
      {!draft.increased && <Options {...props} />}
      <Facts facts={factsOf(props)} />
      <Problem text={obstacleText(props)} />
      <Instead
        units={instead}
        token={pool.venue.market[draft.token]}
        onValue={(amount) => edit({ amount })}
      />
      {!pool.venue.market.isFounding && <p class="report-note">{t("orders.figure.laterMarket")}</p>}
    </PoolForm>
  );
}

/** What a position loses if it ends now, or if a part of it is removed. */
export function Forfeits({ position, isPart }: { position: Position; isPart?: boolean }) {
  return (
    <>
      {position.isYoung && <p class="warning">{t("liquidity.forfeit.earnings")}</p>}
      {BigInt(position.view.cover) > 0n && (
        <p class="warning">{t(isPart ? "liquidity.forfeit.part" : "liquidity.forfeit.cover")}</p>
      )}
    </>
  );
}

function Funds({ pool, plan, draft, edit }: Props) {
  const { market } = pool.venue;
  const textOf = (token: keyof Pair) => {
    if (token === draft.token) return draft.amount;
    return plan.funds ? formatUnits(plan.funds[token], market[token].decimals) : "";
  };
  const alone = TOKENS.map((value) => ({
    value,
    label: t("liquidity.funds.one", { token: market[value].symbol }),
  }));
  return (
    <>
      <Choice<keyof Pair | "both">
        label={t("liquidity.funds")}
        options={[{ value: "both", label: t("liquidity.funds.both") }, ...alone]}
        value={draft.isAlone ? draft.token : "both"}
        onValue={(token) =>
          edit(
            token === "both"
              ? { isAlone: false }
              : { isAlone: true, token, amount: token === draft.token ? draft.amount : "" },
          )
        }
      />
      {(draft.isAlone ? [draft.token] : TOKENS).map((token) => {
        const [text, { symbol, decimals }] = [textOf(token), market[token]];
        const isInvalid = text.trim() && parseUnits(text, decimals) === null;
        const enter = (amount: string) => edit({ token, amount });
        return (
          <div key={token} class="pool-amount">
            <Field
              label={symbol}
              unit={symbol}
              suffix=""
              placeholder="0"
              value={text}
              problem={isInvalid && t("liquidity.amount.invalid", { places: decimals })}
              onValue={enter}
            />
            <Available token={market[token]} onMost={enter} />
          </div>
        );
      })}
    </>
  );
}

function Options({ pool, plan: { range, root }, draft, edit }: Props) {
  const [held, other] = range && root ? tokensIn(range, root) : [];
  if (held && !other) {
    const label = t("liquidity.rangeOrder", { token: pool.venue.market[held].symbol });
    return (
      <Check
        label={label}
        value={draft.isRangeOrder}
        onValue={(isRangeOrder) => edit({ isRangeOrder })}
      />
    );
  }
  if (!BigInt(pool.view.cover)) return null;
  return (
    <Check
      label={t("liquidity.cover.ask")}
      value={draft.wantsCover}
      onValue={(wantsCover) => edit({ wantsCover })}
    />
  );
}

function factsOf({ pool, plan: { range, deposit, funds }, draft, moved }: Props): Figure[] {
  const { market } = pool.venue;
  const facts = range ? [{ name: t("liquidity.rounded"), value: rangeText(market, range) }] : [];
  if (!deposit || !funds) return facts;
  if (deposit.swap) {
    const { leg, conversion } = deposit.swap;
    const bound = conversion.isExactOutput
      ? { name: t("swap.most"), value: moneyNeeded(BigInt(conversion.give), leg.from) }
      : { name: t("swap.least"), value: money(conversion.get, leg.to) };
    const value = `${money(leg.given, leg.from)} → ${money(leg.got, leg.to)}`;
    facts.push(
      { name: t("liquidity.swap"), value },
      { name: t("swap.impact"), value: percent(impactPpm([leg])) },
      bound,
    );
  }
  const { lowest, highest } = deposit.provision;
  const [from, to] = [priceText(market.grid, lowest), priceText(market.grid, highest)];
  facts.push({ name: t("liquidity.accepted"), value: t("liquidity.accepted.range", { from, to }) });
  const name = t(draft.increased ? "liquidity.increase.sum" : "liquidity.holds");
  facts.push({ name, value: pairText(market, deposit.cost) });
  if (deposit.swap || moved) {
    const left = leftOver(moved ? payoutOf(moved) : funds, deposit);
    facts.push({ name: t("swap.left"), value: pairText(market, left) });
  }
  if (deposit.provision.wantsCover) {
    const [part, free] = [deposit.cost.quote / COVER_PARTS, BigInt(pool.view.cover)];
    facts.push({
      name: t("liquidity.cover.most"),
      value: money(part < free ? part : free, market.quote),
    });
  }
  return facts;
}

function leftOver(funds: Pair, { swap, cost }: Deposit): Pair {
  const { side, given = 0n, got = 0n } = swap?.leg ?? {};
  const [base, quote] = side === "buy" ? [got, -given] : [-given, got];
  return { base: funds.base + base - cost.base, quote: funds.quote + quote - cost.quote };
}

function obstacleText({ pool: { view, venue }, plan: { obstacle } }: Props): string {
  if (!obstacle) return "";
  const { base, quote, grid } = venue.market;
  return t(`liquidity.stop.${obstacle}`, {
    base: money(DEPOSIT_SIZES_MIN * BigInt(view.base_size_units), base),
    quote: money(DEPOSIT_SIZES_MIN * BigInt(view.quote_size_units), quote),
    lot: money(grid.lotUnits, base),
    step: grid.priceStep,
  });
}

function submissionOf({ pool, plan, draft, moved, onDone }: Props): Submission | null {
  const { deposit, funds, obstacle } = plan;
  if (!deposit || !funds || obstacle) return null;
  const spending = moved
    ? []
    : TOKENS.map((token) => [pool.venue.market[token], funds[token]] as const);
  const work = () =>
    send(actionsOf(deposit, moved, draft.increased?.number), spending).then(onDone);
  const unitsAt = (root: bigint) => costOf(root, deposit.provision, deposit.liquidity);
  const added = { tokens: pool.venue.market, root: deposit.root, unitsAt };
  return { spending, legs: deposit.swap && [deposit.swap.leg], added, work };
}
