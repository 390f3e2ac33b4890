// The head of a market: which one it is, its figures, and what keeps it from trading as usual.

import type { PerpetualView } from "@outcry/protocol";
import { useComputed, useSignal, useSignalEffect } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { isLive } from "../app/connection.ts";
import { hasText, t } from "../app/texts.ts";
import { amount, span, toneOf } from "../ui/format.ts";
import { Written } from "../ui/Written.tsx";
import { changeText, countdownText, NOTHING, priceText, sizeText } from "./figures.ts";
import { changePpm } from "./headline.ts";
import { Picker } from "./Picker.tsx";
import { depth, headline, isLastStale, perpetual, statistics, trades } from "./quotes.ts";
import { shownMarket } from "./shown.ts";
import "./market.css";

const RATE_PLACES = 4;
const NOTE_CHARACTERS_MAX = 600;

export function MarketBar() {
  useTitle();
  return (
    <section class="market-bar" aria-label={t("market.bar.label")}>
      <Picker />
      <Headline />
      <Figures />
      <div class="market-state" role="status">
        {shownMarket.value.kind === "perpetual" ? <PriceState /> : <Halt />}
      </div>
      <Auction />
      <SlowIndex />
    </section>
  );
}

/** A tab in the background shows the price, but never one that is out of date. */
function useTitle(): void {
  useSignalEffect(() => {
    const { symbol, grid } = shownMarket.value;
    const price = isLive.value ? headline.value : null;
    document.title =
      price === null
        ? t("market.title.plain", { market: symbol })
        : t("market.title.price", { market: symbol, price: priceText(grid, price) });
    return () => {
      document.title = t("app.name");
    };
  });
}

function Headline() {
  const side = useComputed(() => trades.value?.[0]?.side).value;
  return (
    <dl class={isLive.value ? "market-last" : "market-last stale"}>
      <dt class={shownMarket.value.kind === "perpetual" ? undefined : "unseen"}>
        {t(isLastStale.value ? "market.bar.mark" : "market.bar.last")}
      </dt>
      <dd class={isLastStale.value ? "mark" : side && (side === "buy" ? "up" : "down")}>
        {priceText(shownMarket.value.grid, headline.value)}
      </dd>
    </dl>
  );
}

function Figures() {
  const { grid, quote, kind } = shownMarket.value;
  const day = statistics.value;
  const change = changePpm(day?.open, headline.value);
  return (
    <dl class={isLive.value ? "market-figures" : "market-figures stale"} tabIndex={0}>
      <Figure name={t("market.bar.change")} tone={toneOf(change ?? 0)}>
        {changeText(change)}
      </Figure>
      {kind === "perpetual" && <PerpetualFigures view={perpetual.value} />}
      <Figure name={t("market.bar.volume")}>
        {day ? `${amount(day.quote_volume, quote.decimals, 0)} ${quote.symbol}` : NOTHING}
      </Figure>
      <Figure name={t("market.bar.high")}>{priceText(grid, day?.high)}</Figure>
      <Figure name={t("market.bar.low")}>{priceText(grid, day?.low)}</Figure>
    </dl>
  );
}

function PerpetualFigures({ view }: { view: PerpetualView | null }) {
  const { grid, base } = shownMarket.value;
  const next = changeText(view?.next_rate_ppm, RATE_PLACES);
  return (
    <>
      <Figure name={t("market.bar.mark")} hint={t("market.bar.markHint")}>
        {priceText(grid, view?.mark)}
      </Figure>
      <Figure name={t("market.bar.index")} hint={t("market.bar.indexHint")}>
        {priceText(grid, view?.index)}
      </Figure>
      <Figure name={t("market.bar.funding")} hint={t("market.bar.fundingHint", { next })}>
        <span class="warning">{changeText(view?.rate_ppm, RATE_PLACES)}</span>{" "}
        {view && <Countdown untilMs={view.rate_until_ms} />}
      </Figure>
      <Figure name={t("market.bar.interest")}>
        {view ? `${sizeText(grid, view.open_interest)} ${base.symbol}` : NOTHING}
      </Figure>
    </>
  );
}

interface FigureProps {
  name: string;
  hint?: string;
  tone?: string;
  children: ComponentChildren;
}

function Figure({ name, hint, tone, children }: FigureProps) {
  return (
    <div title={hint}>
      <dt>{name}</dt>
      <dd class={tone}>{children}</dd>
    </div>
  );
}

function Countdown({ untilMs }: { untilMs: number }) {
  const now = useSignal(Date.now());
  useEffect(() => {
    const timer = setInterval(() => (now.value = Date.now()), 1_000);
    return () => clearInterval(timer);
  }, []);
  return <span role="timer">{countdownText(untilMs - now.value)}</span>;
}

function PriceState() {
  const view = perpetual.value;
  if (!view || view.state === "good") return null;
  const key = `market.state.${view.state}`;
  return (
    <p>
      <b>{t(hasText(key) ? key : "market.state.unsure")}</b>{" "}
      <Written text={view.note.slice(0, NOTE_CHARACTERS_MAX)} />
    </p>
  );
}

function SlowIndex() {
  const isSlow = useComputed(() => perpetual.value?.is_slow).value;
  return isSlow ? <p class="market-auction">{t("market.slow")}</p> : null;
}

function Halt() {
  const reopensMs = useComputed(() => depth.value.reopensMs).value;
  const { view } = shownMarket.value;
  if ("closed" in view && view.closed) {
    return (
      <p>
        <b>{t("market.state.closed")}</b> {t("market.state.closedNote")}
      </p>
    );
  }
  if (!reopensMs) return null;
  return (
    <p>
      <b>{t("market.state.halted")}</b> {t("market.state.haltedNote")}{" "}
      <Countdown untilMs={reopensMs} />
    </p>
  );
}

/** Not in the status that screen readers say aloud: it changes with every order. */
function Auction() {
  const { view } = shownMarket.value;
  const text = useComputed(() => {
    const { auction, isClosed } = depth.value;
    if (isClosed) return t("market.auction.revealing");
    if (!auction) return "";
    const { grid, base } = shownMarket.value;
    const [size, price] = [sizeText(grid, auction.size), priceText(grid, auction.price)];
    return t("market.auction.now", { size, token: base.symbol, price });
  }).value;
  const everyMs = "auction_ms" in view ? view.auction_ms : 0;
  if (!everyMs && !text) return null;
  return (
    <p class="market-auction">
      {everyMs > 0 && t("market.auction.every", { span: span(everyMs) })} {text}
    </p>
  );
}
