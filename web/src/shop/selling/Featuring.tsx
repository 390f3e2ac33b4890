// A bid for a week in one of the featured places of a listing's category.

import {
  encoders,
  formatUnits,
  type ListingCard,
  type PlacementAuctions,
  parseUnits,
  queries,
  type Units,
} from "@outcry/protocol";
import { useState } from "preact/hooks";
import { Problem, useAttempt } from "../../account/attempt.tsx";
import { api } from "../../app/connection.ts";
import { notify } from "../../app/notices.ts";
import { feeMax } from "../../app/pricing.ts";
import { Dialog } from "../../ui/Dialog.tsx";
import { moment } from "../../ui/format.ts";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Facts } from "../../ui/Report.tsx";
import { Written } from "../../ui/Written.tsx";
import { REFRESH } from "../refreshing.ts";
import { send } from "../sending.ts";
import { Entry, Shortfall } from "./controls.tsx";
import type { Draft } from "./draft.ts";
import { money, type Tariff } from "./tariff.ts";
import { t } from "./texts.ts";

const PLACES = 8; // in each category
const DOLLAR_DECIMALS = 6;

interface Props {
  card: ListingCard;
  tariff: Tariff;
  onClose: () => void;
}

const dollars = (cost: Units) => formatUnits(cost, DOLLAR_DECIMALS);

export function Featuring(props: Props) {
  const category = props.card.category as Draft["category"];
  const found = useLoaded(() => queries.marketplace.placements(api, { category }), [], REFRESH);
  return (
    <Dialog title={t("selling.feature.title")} onClose={props.onClose}>
      <Written text={props.card.title} />
      <p class="muted">{t("selling.feature.note", { category })}</p>
      <Loaded from={found}>{(auctions) => <Bid {...auctions} {...props} />}</Loaded>
    </Dialog>
  );
}

function Bid({ places, bids, card, tariff, onClose }: Props & PlacementAuctions) {
  const { isBusy, problem, run } = useAttempt();
  const { featured_min, featured_max } = tariff.table;
  const number = Number(card.number);
  const [place, own] = [places, bids].map((all) => all.find(({ listing }) => listing === number));
  const [text, setText] = useState(dollars(own?.cost ?? featured_min));
  const cost = Number(parseUnits(text, DOLLAR_DECIMALS));
  const isWrong = cost < Number(featured_min) || cost > Number(featured_max);
  const range = t("selling.feature.range", {
    least: dollars(featured_min),
    most: dollars(featured_max),
  });
  const units = feeMax(tariff, cost);
  const facts = [
    {
      name: t("selling.feature.free"),
      value: t("selling.of", { count: PLACES - places.length, most: PLACES }),
    },
    bids[0] && { name: t("selling.feature.highest"), value: `$${dollars(bids[0].cost)}` },
    own && { name: t("selling.feature.own"), value: `$${dollars(own.cost)}` },
    place && { name: t("selling.feature.until"), value: moment(Number(place.until_ms)) },
    { name: t("selling.feature.cost"), value: money(units, tariff.stake) },
  ];
  const bid = async () => {
    await send([encoders.bidForPlacement(number, cost, units)]);
    notify(t("selling.feature.sent"));
    onClose();
  };
  return (
    <fieldset class="stack" disabled={isBusy}>
      <Entry
        label={t("selling.feature.bid")}
        unit="$"
        value={text}
        onValue={setText}
        hint={range}
        problem={isWrong && range}
      />
      <Facts facts={facts.filter((fact) => fact !== undefined)} />
      {!own && !isBusy && <Shortfall units={units} tariff={tariff} />}
      <Problem text={problem} />
      <button type="button" class="primary" disabled={isWrong} onClick={() => run(bid)}>
        {t(place ? "selling.feature.again" : "selling.feature.send")}
      </button>
      {own && (
        <button
          type="button"
          onClick={() => run(() => send([encoders.cancelPlacementBid(number)]))}
        >
          {t("selling.feature.cancel")}
        </button>
      )}
    </fieldset>
  );
}
