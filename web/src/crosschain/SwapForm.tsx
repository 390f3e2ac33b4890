// The form for a swap: the asset, the amount, and the best quote with its solver's record.

import { parseUnits, queries, type Token } from "@outcry/protocol";
import {
  type ChainAsset,
  type ChainSettings,
  CLOCK_SKEW_MS_MAX,
  type Direction,
  type Offer,
  OtherChain,
  offersFor,
  type Quote,
  quotesFor,
} from "@outcry/protocol/crosschain";
import { useSignal } from "@preact/signals";
import { explainFault, Problem, useAttempt } from "../account/attempt.tsx";
import { Faucet } from "../account/DepositForm.tsx";
import { AmountField, mistakeIn, presentToken } from "../account/MoneyForm.tsx";
import { presentOwner } from "../account/owner.ts";
import { dialog } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { warnIfInterrupted } from "../app/interruptions.ts";
import { tokenOf } from "../app/tokens.ts";
import { drawnUnits, spendableUnits } from "../orders/margin/backing.ts";
import { crossMargin } from "../orders/margin/margins.ts";
import { NearerLiquidation } from "../orders/margin/removal.tsx";
import { Address } from "../ui/Address.tsx";
import { Choice } from "../ui/Choice.tsx";
import { PPM, percent, span } from "../ui/format.ts";
import { useLoaded } from "../ui/loading.tsx";
import { begin, swaps } from "./swaps.ts";
import { t } from "./texts.ts";
import { caipId, sum } from "./wording.ts";

const REFRESH_MS = 5_000;
const OVERHEAD_MS = 10_000; // of a swap, beside the other chain's finality
const COST_PPM_MAX = 20_000; // a higher cost has to be accepted, again whenever it rises

interface Props {
  kind: Direction;
  chain: ChainSettings;
  onBegun: () => void;
}

export function SwapForm(props: Props) {
  const assets = props.chain.assets.filter(({ token }) => network.token(token));
  const chosen = useSignal(assets.find(({ token }) => token === presentToken().symbol));
  const asset = chosen.value ?? assets[0];
  if (!asset) return <p class="empty">{t("crosschain.noAssets")}</p>;
  return (
    <>
      <Choice
        label={t("account.token")}
        options={assets.map((one) => ({ value: one, label: one.symbol }))}
        value={asset}
        onValue={(one) => (chosen.value = one)}
      />
      <AssetForm key={asset.address} {...props} asset={asset} />
    </>
  );
}

function AssetForm({ kind, chain, asset, onBegun }: Props & { asset: ChainAsset }) {
  const text = useSignal("");
  const { isBusy, problem, run } = useAttempt();
  const [token, isDeposit] = [tokenOf(asset.token), kind === "deposit"];
  const loaded = useLoaded(() => load(kind, chain, asset), [], { everyMs: REFRESH_MS });
  const { quotes = [], held, gas, bondToken } = loaded.value ?? {};
  const sent = isDeposit ? asset : token;
  const field = { kind, text, available: isDeposit ? held : spendableUnits(token.id) };
  const reserve = isDeposit && !asset.address ? gas?.reserve : 0n;
  const units = parseUnits(text.value, sent.decimals);
  const mistake = mistakeIn(field, sent, units);
  const offer = units && !mistake && !loaded.error ? bestOffer(quotes, units) : undefined;
  const isUnquoted = loaded.value && !offer && (quotes.length === 0 || Boolean(units && !mistake));
  const margin = !isDeposit && crossMargin.value;
  const acceptedPpm = useSignal(COST_PPM_MAX);
  const costPpm = offer ? costOf(offer, asset).ppm : 0;
  const isAccepted = costPpm <= acceptedPpm.value;
  const toggle = () => (acceptedPpm.value = isAccepted ? COST_PPM_MAX : costPpm);
  const submit = (event: Event) => {
    event.preventDefault();
    if (!offer || !isAccepted) return;
    void run(async () => {
      await warnIfInterrupted(t("crosschain.interrupted"), () => begin(offer));
      // The lock opens a visitor's account, after which the first steps would replace this view.
      if (dialog.value === "connect") dialog.value = "deposit";
      onBegun();
    });
  };
  return (
    <form class="stack money-form" onSubmit={submit}>
      <AmountField {...field} reserve={reserve} token={sent} mistake={mistake} />
      {offer && <OfferFacts offer={offer} chain={chain} asset={asset} bondToken={bondToken} />}
      {costPpm > COST_PPM_MAX && (
        <label class="row warning">
          <input type="checkbox" checked={isAccepted} onChange={toggle} />
          {t("crosschain.cost.accept", { cost: percent(costPpm) })}
        </label>
      )}
      {isUnquoted && <p class="warning">{rangeOf(quotes, token)}</p>}
      {isDeposit && gas?.coin === 0n && <p class="warning">{t("account.deposit.noGas")}</p>}
      {margin && <NearerLiquidation margin={margin} units={drawnUnits(token.id, units ?? 0n)} />}
      <p class="muted">{t(`crosschain.${kind}.about`, { chain: chain.name })}</p>
      {isDeposit && chain.faucet && <Faucet url={chain.faucet} onGiven={loaded.again} />}
      <Problem text={problem || (loaded.error ? explainFault(loaded.error, chain) : "")} />
      <button type="submit" class="primary" disabled={isBusy || !offer || !isAccepted}>
        {t(isBusy ? "account.inWallet" : `account.${kind}.send`, { symbol: sent.symbol })}
      </button>
    </form>
  );
}

interface OfferProps {
  offer: Offer;
  chain: ChainSettings;
  asset: ChainAsset;
  bondToken: Token | undefined;
}

function OfferFacts({ offer, chain, asset, bondToken }: OfferProps) {
  const { address, bond, completed, cancelled, missed, unconfirmed } = offer.solver;
  const [token, isDeposit] = [tokenOf(offer.token), offer.direction === "deposit"];
  const cost = costOf(offer, asset);
  return (
    <dl class="facts">
      <dt>{t("crosschain.received")}</dt>
      <dd>
        <strong>{sum(offer.received, isDeposit ? token : asset)}</strong>
      </dd>
      <dt>{t("crosschain.cost")}</dt>
      <dd class={cost.ppm > COST_PPM_MAX ? "warning" : ""}>
        {`${sum(cost.units, token)} (${percent(cost.ppm)})`}
      </dd>
      <dt>{t("account.expected")}</dt>
      <dd>{t("account.about", { time: span(1_000 * chain.finality_s + OVERHEAD_MS) })}</dd>
      <dt>{t("crosschain.solver")}</dt>
      <dd>
        <Address hex={address} />
      </dd>
      <dt>{t("crosschain.bond")}</dt>
      <dd>{bondToken && sum(BigInt(bond), bondToken)}</dd>
      <dt>{t("crosschain.record")}</dt>
      <dd>{t("crosschain.record.counts", { completed, cancelled })}</dd>
      <dt>{t("crosschain.faults")}</dt>
      <dd class={missed || unconfirmed ? "warning" : ""}>
        {t("crosschain.faults.counts", { missed, unconfirmed })}
      </dd>
    </dl>
  );
}

/** The cost in the token, with one of the asset counted as one of that. */
function costOf({ direction, token, units, payment }: Offer, asset: ChainAsset) {
  const paid = (payment * 10n ** BigInt(tokenOf(token).decimals)) / 10n ** BigInt(asset.decimals);
  const [sent, got] = direction === "deposit" ? [paid, units] : [units, paid];
  return { units: sent - got, ppm: (PPM * Number(sent - got)) / Number(sent || 1n) };
}

async function load(direction: Direction, chain: ChainSettings, asset: ChainAsset) {
  const { account, provider } = presentOwner();
  const other = new OtherChain(chain, provider);
  const [held, gas] = await Promise.all([other.held(account, asset), other.gasOf(account)]);
  const list = await queries.crosschain.solvers(api, {});
  if (Math.abs(Date.now() - Number(list.time_ms)) > CLOCK_SKEW_MS_MAX) {
    throw new Error(t("crosschain.clock"));
  }
  const token = tokenOf(asset.token).id;
  const route = { direction, token, chain: caipId(chain), asset: asset.address };
  const quotes = quotesFor(route, list, network.idBytes);
  return { held, gas, quotes, bondToken: network.token(Number(list.bond_token)) };
}

/** The best offer, if possible of a solver with which no swap of this tab has failed. */
function bestOffer(quotes: Quote[], units: bigint): Offer | undefined {
  const failed = swaps.value
    .filter(
      ({ progress: { value } }) =>
        value?.refusal || (value?.outcome ?? "completed") !== "completed",
    )
    .map(({ record }) => record.terms.solver);
  const offers = offersFor(quotes, units);
  return offers.find(({ solver }) => !failed.includes(solver.address)) ?? offers[0];
}

function rangeOf(quotes: Quote[], token: Token): string {
  const [widest] = quotes.toSorted((one, other) => Number(other.unitsMax - one.unitsMax));
  if (!widest) return t("crosschain.noQuotes");
  const [least, most] = [sum(widest.unitsMin, token), sum(widest.unitsMax, token)];
  return t("crosschain.range", { least, most });
}
