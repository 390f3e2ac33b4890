// Shares of funds: buying them from notes or in a queue, and redeeming them.
//
// The node is asked about all funds and queues at once, so it does not learn which one is meant.

import { encoders, type FundQueueView, type FundView, queries } from "@outcry/protocol";
import type { Pair } from "@outcry/protocol/liquidity";
import {
  ALL,
  type Amount,
  type Fund,
  isAboveMinimum,
  offerFor,
  purchaseWarnings,
  scorerOf,
  sealShielding,
  sharesCost,
} from "@outcry/protocol/notes";
import { useSignal } from "@preact/signals";
import { wallet as accountWallet, askToConnect } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { explain } from "../app/notices.ts";
import { compareDeposit } from "../liquidity/comparing.ts";
import { rangeText, sumText } from "../liquidity/wording.ts";
import { PriceCheck, useReferencePrices } from "../prices/PriceCheck.tsx";
import { Choice } from "../ui/Choice.tsx";
import { percent, span } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card, Facts, type Figure, ppmOf } from "../ui/Report.tsx";
import { bound, Select } from "./controls.tsx";
import { byAccount, byProof } from "./proposals.ts";
import { ReviewedForm } from "./Review.tsx";
import { heldUnits, type Wallet } from "./session.ts";
import { Tickets } from "./Tickets.tsx";
import { t } from "./texts.ts";
import { factsOf } from "./wording.ts";

const REFRESH_MS = 5_000;
const KINDS = ["buyShares", "ticket", "redeemShares"] as const;
const LEVELS = [10, 50, 100] as const;
const SIZES = Array.from({ length: 19 }, (_, power) => 10n ** BigInt(power)).flatMap((one) => [
  one,
  2n * one,
  5n * one,
]);
const OFFERED_SIZES_MAX = 18;
const QUOTE_FEES_MIN = 100n; // if shares bring fewer fees in the quote token, the base token pays

type Level = (typeof LEVELS)[number];

/** The `fund` is from the signed log, and the `view` of its assets is the node's word. */
interface Context {
  wallet: Wallet;
  fund: Fund;
  view: FundView;
}

export function Funds({ wallet }: { wallet: Wallet }) {
  const chosen = useSignal(0);
  const views = useLoaded(
    () => Promise.all([queries.funds.funds(api), queries.funds.queues(api)]),
    [],
    { everyMs: REFRESH_MS },
  );
  const fund = wallet.scan.funds[chosen.value] as Fund;
  const isChosen = (view: FundView | FundQueueView) => view.fund === fund.fund;
  return (
    <>
      <Card title={t("notes.funds")}>
        <Select
          label={t("notes.funds.fund")}
          options={wallet.scan.funds.map((one, value) => ({ value, label: nameOf(one) }))}
          {...bound(chosen)}
        />
        <Loaded from={views}>
          {([{ funds }, { queues }]) => {
            const view = funds.find(isChosen);
            if (!view) return <p class="empty">{t("notes.funds.unknown")}</p>;
            return <Shares context={{ wallet, fund, view }} queues={queues.filter(isChosen)} />;
          }}
        </Loaded>
      </Card>
      <Tickets funds={wallet.scan.funds} />
    </>
  );
}

function Shares({ context, queues }: { context: Context; queues: FundQueueView[] }) {
  const [kind, level, chosen] = [
    useSignal<(typeof KINDS)[number]>("buyShares"),
    useSignal<Level>(10),
    useSignal(ALL),
  ];
  const held = heldUnits(context.wallet, context.fund.fund);
  const offered = SIZES.filter((one) => isAboveMinimum(context.view, one)).slice(
    0,
    OFFERED_SIZES_MAX,
  );
  const sizes =
    kind.value === "redeemShares" ? [ALL, ...offered.filter((one) => one <= held)] : offered;
  const size = sizes.includes(chosen.value) ? chosen.value : (sizes[0] ?? 0n);
  const partText = (shares: bigint) =>
    kind.value === "redeemShares" ? ` (${percent(ppmOf(shares, held), 1)})` : "";
  const label = (shares: bigint) =>
    shares === ALL ? t("notes.funds.all") : worthText(context, shares) + partText(shares);
  const queue = queues.find(({ shares }) => BigInt(shares) === size);
  const facts = {
    buyShares: [{ name: t("notes.funds.purchases"), value: queue?.purchases ?? 0 }],
    ticket: waitFacts(queue, level.value),
    redeemShares: [],
  }[kind.value];
  const propose = {
    buyShares: () => byProof(context.wallet, purchase(context, size)),
    ticket: async () =>
      accountWallet.value ? ticket(context, size, level.value, facts) : void askToConnect(),
    redeemShares: () => redemption(context, size === ALL ? held : size),
  }[kind.value];
  return (
    <>
      <Choice
        label={t("notes.funds.how")}
        options={KINDS.map((value) => ({ value, label: t(`notes.funds.${value}`) }))}
        {...bound(kind)}
      />
      <ReviewedForm key={kind.value} propose={propose}>
        <p class="muted">{t(`notes.${kind.value}.about`)}</p>
        <Select
          label={t("notes.funds.size")}
          options={sizes.map((value) => ({ value, label: label(value) }))}
          {...bound(chosen)}
          value={size}
        />
        {kind.value === "ticket" && (
          <Choice
            label={t("notes.funds.level")}
            options={LEVELS.map((value) => ({
              value,
              label: t("notes.funds.level.option", { level: value }),
            }))}
            {...bound(level)}
          />
        )}
        <Facts
          facts={[...facts, { name: t("notes.funds.held"), value: worthText(context, held) }]}
        />
        {kind.value !== "redeemShares" &&
          purchaseWarnings(context.view).map((name) => (
            <p key={name} class="warning">
              {t(`notes.funds.warning.${name}`)}
            </p>
          ))}
        <SharePrice view={context.view} bought={kind.value === "redeemShares" ? 0n : size} />
      </ReviewedForm>
    </>
  );
}

/** Only a buyer loses if the pool returns to the reference price. */
function SharePrice({ view, bought }: { view: FundView; bought: bigint }) {
  const [prices, tokens, root] = [
    useReferencePrices(),
    network.market(view.market),
    BigInt(view.root),
  ];
  const unitsAt = (at: bigint) => sharesCost(view, bought, at);
  return tokens && root ? (
    <PriceCheck of={compareDeposit(prices, { tokens, root, unitsAt })} />
  ) : null;
}

export function purchase({ fund, view }: Context, size: bigint) {
  return {
    kind: "buyShares",
    token: fund.fund,
    size,
    most: amountsOf(fund, offerFor(view, size)),
  } as const;
}

export async function ticket(context: Context, size: bigint, level: Level, wait: Figure[]) {
  const [{ wallet }, order] = [context, purchase(context, size)];
  const [base, quote] = order.most;
  const action = encoders.joinQueue(
    order.token,
    size,
    level,
    base.units,
    quote.units,
    ...sealShielding(wallet.holdings.key),
  );
  const owners = { name: t("notes.funds.level"), value: t("notes.funds.level.option", { level }) };
  const score = await scorerOf(wallet.holdings).then(
    (scorer) => scorer.ticket(order.token, size, level),
    explain,
  );
  return byAccount(wallet, action, order.most, {
    kind: "ticket",
    score,
    facts: [...factsOf(order), owners, ...wait],
  });
}

/** The fee is in the quote token, unless the shares bring too little of that. */
export function redemption(context: Context, size: bigint) {
  const { wallet, fund, view } = context;
  if (!size) throw new Error(t("notes.funds.none"));
  const hasQuote =
    sharesCost(view, size).quote > QUOTE_FEES_MIN * (wallet.signed.fees[fund.quote] ?? 0n);
  const feeToken = hasQuote || Number(view.tick) >= fund.upper ? fund.quote : fund.base;
  const worth = { name: t("notes.worth"), value: worthText(context, size) };
  return byProof(wallet, { kind: "redeemShares", token: fund.fund, size, feeToken }, [worth]);
}

function waitFacts(queue: FundQueueView | undefined, level: Level): Figure[] {
  const { missing = level - 1, wait_ms = null } =
    queue?.levels.find((one) => one.level === level) ?? {};
  return [
    { name: t("notes.funds.missing"), value: missing },
    {
      name: t("notes.funds.wait"),
      value: wait_ms === null ? t("notes.funds.wait.long") : span(Number(wait_ms)),
    },
  ];
}

function nameOf(fund: Fund): string {
  const market = network.market(fund.market);
  const range = market?.kind === "spot" ? rangeText(market, fund) : "";
  return t("notes.funds.name", { fund: fund.fund, market: market?.symbol ?? fund.market, range });
}

function amountsOf(fund: Fund, { base, quote }: Pair): [Amount, Amount] {
  return [
    { token: fund.base, units: base },
    { token: fund.quote, units: quote },
  ];
}

function worthText({ fund, view }: Context, shares: bigint): string {
  return sumText(
    amountsOf(fund, sharesCost(view, shares)).map(({ token, units }) => [token, units]),
  );
}
