// Candles with volume, and on them what the account has in this market.

import type { CandleView } from "@outcry/protocol";
import { useComputed, useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { isLive } from "../../app/connection.ts";
import { theme } from "../../app/display.ts";
import { oneOf, remembered } from "../../app/remembered.ts";
import { market } from "../../app/route.ts";
import { t } from "../../app/texts.ts";
import { ownFills, ownOrders, positions } from "../../orders/own.ts";
import { Choice } from "../../ui/Choice.tsx";
import { priceText, sizeText } from "../figures.ts";
import { CandleFeed } from "./CandleFeed.ts";
import { INTERVALS_MS, type Interval } from "./candles.ts";
import { Drawing } from "./Drawing.ts";
import { OwnLines } from "./OwnLines.tsx";
import "./chart.css";

const INTERVALS = Object.keys(INTERVALS_MS) as Interval[];
const SCROLLED_CANDLES = 10;
const ZOOM_FACTOR = 1.25;
const KEYS: Record<string, (drawing: Drawing) => void> = {
  ArrowLeft: (drawing) => drawing.scroll(-SCROLLED_CANDLES),
  ArrowRight: (drawing) => drawing.scroll(SCROLLED_CANDLES),
  End: (drawing) => drawing.scroll(Infinity),
  "+": (drawing) => drawing.zoom(ZOOM_FACTOR),
  "-": (drawing) => drawing.zoom(1 / ZOOM_FACTOR),
};

const interval = remembered<Interval>("interval", "1m", oneOf(INTERVALS));

export function Chart() {
  const fitsAll = useSignal(false);
  const hasLines = useComputed(() =>
    [...ownOrders.value, ...positions.value].some((one) => one.market === market.value.symbol),
  );
  return (
    <div class="chart">
      <div class="chart-tools">
        <Choice
          label={t("market.chart.interval")}
          options={INTERVALS.map((value) => ({
            value,
            label: t(`market.chart.interval.${value}`),
          }))}
          value={interval.value}
          onValue={(chosen) => (interval.value = chosen)}
        />
        {hasLines.value && (
          <button
            type="button"
            class="quiet"
            aria-pressed={fitsAll.value}
            onClick={() => (fitsAll.value = !fitsAll.value)}
          >
            {t("market.chart.fit")}
          </button>
        )}
      </div>
      <Plot key={`${market.value.symbol} ${interval.value}`} fitsAll={fitsAll.value} />
    </div>
  );
}

function Plot({ fitsAll }: { fitsAll: boolean }) {
  const { symbol, grid } = market.value;
  const canvas = useRef<HTMLDivElement>(null);
  const feed = useMemo(() => new CandleFeed(symbol, interval.value), []);
  const [drawing, setDrawing] = useState<Drawing | null>(null);
  useLayoutEffect(() => feed.follow(), []);
  useEffect(() => {
    if (!canvas.current) return;
    const made = new Drawing(canvas.current, grid, interval.value, () => void feed.readOlder());
    setDrawing(made);
    // The parts that draw on it have left by then.
    return () => queueMicrotask(() => made.remove());
  }, []);
  const count = useComputed(() => feed.candles.value?.length ?? null).value;
  const press = (event: KeyboardEvent) => {
    const act = Object.hasOwn(KEYS, event.key) && KEYS[event.key];
    if (!act || !drawing || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    act(drawing);
  };
  return (
    <div class={isLive.value ? "plot" : "plot stale"}>
      <div
        ref={canvas}
        class="plot-canvas"
        role="img"
        aria-label={t("market.chart.label", { market: symbol, count: count ?? 0 })}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: keys scroll and zoom it
        tabIndex={0}
        onKeyDown={press}
      />
      {drawing && <Painted drawing={drawing} feed={feed} />}
      {drawing && Boolean(count) && <OwnLines drawing={drawing} fitsAll={fitsAll} />}
      {!count && (
        <p class="empty">
          {count === null ? t("ui.loading") : t("market.chart.none", { market: symbol })}
        </p>
      )}
      <a
        class="plot-credit"
        href="https://www.tradingview.com/"
        target="_blank"
        rel="noreferrer"
        title={t("market.chart.notice")}
      >
        {t("market.chart.credit")}
      </a>
    </div>
  );
}

/** Keeps the canvas up to date, and writes out the candle under the pointer or else the newest. */
function Painted({ drawing, feed }: { drawing: Drawing; feed: CandleFeed }) {
  const { symbol } = market.value;
  const starts = useComputed(() => {
    const candles = feed.candles.value ?? [];
    return `${candles[0]?.start_ms} ${candles.at(-1)?.start_ms}`;
  }).value;
  const candles = feed.candles.value ?? [];
  const fills = ownFills.value;
  useLayoutEffect(() => drawing.paint(), [theme.value]);
  useLayoutEffect(() => drawing.showCandles(candles), [candles]);
  useLayoutEffect(() => {
    drawing.showFills(fills.filter((fill) => fill.market === symbol));
  }, [fills, starts, theme.value]);
  const pointedMs = drawing.pointedMs.value;
  const candle =
    (pointedMs && candles.findLast((one) => one.start_ms === pointedMs)) || candles.at(-1);
  return candle ? <Legend candle={candle} /> : null;
}

function Legend({ candle }: { candle: CandleView }) {
  const { grid } = market.value;
  const tone = candle.close >= candle.open ? "up" : "down";
  return (
    <p class="plot-legend">
      {(["open", "high", "low", "close", "volume"] as const).map((name) => (
        <span key={name}>
          {t(`market.chart.${name}`)}{" "}
          <span class={tone}>
            {name === "volume" ? sizeText(grid, candle.volume) : priceText(grid, candle[name])}
          </span>{" "}
        </span>
      ))}
    </p>
  );
}
