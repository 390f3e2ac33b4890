// The choice of a market. A network can have thousands, so the list is searched, not scrolled.

import type { Market, StatisticsView } from "@outcry/protocol";
import * as queries from "@outcry/protocol/queries";
import { useSignal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { linkTo, market, showMarket } from "../app/route.ts";
import { t } from "../app/texts.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { Field } from "../ui/Field.tsx";
import { amount, toneOf } from "../ui/format.ts";
import { useLoaded } from "../ui/loading.tsx";
import { changeText, NOTHING, priceText } from "./figures.ts";
import { changePpm } from "./headline.ts";
import { matching } from "./matching.ts";

const SHOWN_MARKETS_MAX = 20; // each asks for its figures; the search finds the others

export function Picker() {
  const isOpen = useSignal(false);
  const close = () => (isOpen.value = false);
  return (
    <>
      <button
        type="button"
        class="market-name"
        aria-haspopup="dialog"
        title={t("market.picker.title")}
        onClick={() => (isOpen.value = true)}
      >
        {market.value.symbol}
        <Kind of={market.value} />
      </button>
      {isOpen.value && (
        <Dialog title={t("market.picker.title")} onClose={close} isWide>
          <Search onChosen={close} />
        </Dialog>
      )}
    </>
  );
}

function Kind({ of: { view } }: { of: Market }) {
  const text =
    "leverage_max" in view
      ? t("market.kind.perpetual", { leverage: view.leverage_max })
      : t(view.closed ? "market.state.closed" : "market.kind.spot");
  return <span class="badge">{text}</span>;
}

function Search({ onChosen }: { onChosen: () => void }) {
  const words = useSignal("");
  const found = matching(network.markets, words.value);
  const further = found.length - SHOWN_MARKETS_MAX;
  const press = (event: KeyboardEvent) => {
    const stops = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>("input, a")];
    const at = stops.indexOf(event.target as HTMLElement);
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (step) {
      stops[at + step]?.focus();
    } else if (event.key === "Enter" && at === 0 && found[0]) {
      showMarket(found[0].symbol);
      onChosen();
    } else return;
    event.preventDefault();
  };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: keys of the field and the links
    <div class="picker" onKeyDown={press}>
      <Field
        label={t("market.picker.search")}
        inputMode="search"
        value={words.value}
        onValue={(text) => (words.value = text)}
        autofocus
      />
      <div class="picker-list">
        <table class="table" aria-label={t("market.picker.title")}>
          <thead>
            <tr>
              <th scope="col">{t("market.picker.market")}</th>
              {(["price", "change", "volume"] as const).map((name) => (
                <th key={name} scope="col" class="number">
                  {t(`market.bar.${name}`)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {found.slice(0, SHOWN_MARKETS_MAX).map((one) => (
              <Row key={one.symbol} of={one} onChosen={onChosen} />
            ))}
          </tbody>
        </table>
      </div>
      <p class="muted" role="status">
        {found.length === 0 && t("market.picker.none")}
        {further > 0 && t("market.picker.further", { count: further })}
      </p>
    </div>
  );
}

function Row({ of, onChosen }: { of: Market; onChosen: () => void }) {
  const { symbol, grid, quote } = of;
  const path = `/v1/markets/${encodeURIComponent(symbol)}/statistics`;
  const day = useLoaded(() => api.get<StatisticsView>(path), [path]).value;
  const isPerpetual = of.kind === "perpetual";
  const view = useLoaded(
    async () => (isPerpetual ? queries.perpetuals.perpetual(api, { symbol }) : null),
    [symbol],
  ).value;
  const price = isPerpetual ? view?.mark : day?.last;
  const change = changePpm(day?.open, price);
  return (
    <tr>
      <td>
        <a
          href={linkTo("trade", symbol)}
          aria-current={symbol === market.value.symbol}
          onClick={onChosen}
        >
          {symbol}
        </a>{" "}
        <Kind of={of} />
      </td>
      <td class="number">{priceText(grid, price)}</td>
      <td class={`number ${toneOf(change ?? 0)}`}>{changeText(change)}</td>
      <td class="number">
        {day ? `${amount(day.quote_volume, quote.decimals, 0)} ${quote.symbol}` : NOTHING}
      </td>
    </tr>
  );
}
