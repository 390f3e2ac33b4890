// A pool's liquidity by price, with a slider for each bound of a range. The axis is in pool ticks.

import { type Range, stretchesOf, type Venue } from "@outcry/protocol/liquidity";
import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";
import { changeText } from "../market/figures.ts";
import { grouped, PPM } from "../ui/format.ts";
import { boundText, isOutermost, nearestBound } from "./ranges.ts";
import { t } from "./texts.ts";

interface Props {
  venue: Venue;
  /** The pool tick of the price. */
  tick: number;
  range: Range | undefined;
  onRange: (range: Range) => void;
}

const KEY_SPACINGS: Record<string, number> = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
  PageDown: -10,
  PageUp: 10,
};
const LABEL_PERCENTS = [10, 30, 50, 70, 90];
const LABEL_DIGITS = 5;
const WIDE_TICKS = 7_000; // to each side of the price, in place of a bound that has no place
const PEAK_PERCENT = 80;

export function RangeChart({ venue, tick, range, onRange }: Props) {
  const { market, curve } = venue;
  const plot = useRef<HTMLDivElement>(null);
  const drag = useSignal<{ axis: Range; offset: number } | null>(null); // the axis then stays still
  const axis = drag.value?.axis ?? axisFor(tick, range, curve.spacing);
  const tickAt = (part: number) => axis.lower + part * (axis.upper - axis.lower);
  const place = (at: number) => `${percentOf(axis, at)}%`;
  const slider = (range: Range, bound: keyof Range) => {
    const [least, most] = limitsOf(range, bound, curve.spacing);
    const shown = tickAt(percentOf(axis, range[bound]) / 100);
    const move = (to: number) =>
      onRange({
        ...range,
        [bound]: nearestBound(Math.max(least, Math.min(most, to)), curve.spacing),
      });
    const pointed = ({ clientX }: PointerEvent) => {
      const { left, width } = (plot.current as HTMLElement).getBoundingClientRect();
      return tickAt(Math.max(0, Math.min(1, (clientX - left) / width)));
    };
    const text = boundText(market, range[bound]);
    return (
      <div
        class={`range-handle ${bound}`}
        style={{ left: place(range[bound]) }}
        role="slider"
        tabIndex={0}
        aria-label={t(`liquidity.${bound}`)}
        aria-valuemin={least}
        aria-valuemax={most}
        aria-valuenow={range[bound]}
        aria-valuetext={`${text} ${market.quote.symbol}`}
        onPointerDown={(event) => {
          event.currentTarget.setPointerCapture(event.pointerId);
          drag.value = { axis, offset: shown - pointed(event) };
        }}
        onPointerMove={(event) => drag.value && move(pointed(event) + drag.value.offset)}
        onLostPointerCapture={() => (drag.value = null)}
        onKeyDown={(event) => {
          const spacings = KEY_SPACINGS[event.key];
          if (!spacings) return;
          event.preventDefault();
          move(shown + spacings * curve.spacing);
        }}
      >
        <span>
          {isOutermost(range[bound])
            ? text
            : changeText((1.0001 ** (range[bound] - tick) - 1) * PPM, 1)}
        </span>
      </div>
    );
  };
  return (
    <div class="range-chart">
      <div class="range-plot" ref={plot}>
        {range && (
          <div
            class="range-chosen"
            style={{ left: place(range.lower), right: `${100 - percentOf(axis, range.upper)}%` }}
          />
        )}
        <svg
          viewBox="0 0 100 100"
          preserveAspectRatio="none"
          role="img"
          aria-label={t("liquidity.chart")}
        >
          <path d={outlineOf(venue, axis)} />
        </svg>
        <div class="range-price" style={{ left: place(tick) }} />
        {range && slider(range, "lower")}
        {range && slider(range, "upper")}
      </div>
      <div class="range-axis" aria-hidden="true">
        {LABEL_PERCENTS.map((at) => (
          <span key={at}>{grouped(boundText(market, tickAt(at / 100), LABEL_DIGITS))}</span>
        ))}
      </div>
    </div>
  );
}

/** The price and the range, with half as much again to each side. */
function axisFor(tick: number, range: Range | undefined, spacing: number): Range {
  const ends = [range?.lower ?? -Infinity, range?.upper ?? Infinity].map((bound) =>
    isOutermost(bound) ? tick + Math.sign(bound) * WIDE_TICKS : bound,
  );
  const [low, high] = [Math.min(tick, ...ends), Math.max(tick, ...ends)];
  const margin = (high - low) / 2 + 4 * spacing;
  return { lower: low - margin, upper: high + margin };
}

function percentOf({ lower, upper }: Range, tick: number): number {
  return Math.max(0, Math.min(100, (100 * (tick - lower)) / (upper - lower)));
}

/** A bound stays on its side of the other one. */
function limitsOf({ lower, upper }: Range, bound: keyof Range, spacing: number): [number, number] {
  const outermost = nearestBound(Infinity, spacing);
  return bound === "lower" ? [-outermost, upper - spacing] : [lower + spacing, outermost];
}

function outlineOf({ curve }: Venue, axis: Range): string {
  const shown = stretchesOf(curve).filter(
    ({ lower, upper }) => upper > axis.lower && lower < axis.upper,
  );
  const peak = Math.max(1, ...shown.map(({ liquidity }) => Number(liquidity)));
  const steps = shown.map(
    ({ upper, liquidity }) =>
      `V${100 - (PEAK_PERCENT * Number(liquidity)) / peak}H${percentOf(axis, upper)}`,
  );
  return `M0 100${steps.join("")}V100Z`;
}
