// Standing bids for seized pledges: everybody's as they are filled, and the connected account's own.

import {
  type BidsView,
  type BidView,
  bidForPledges,
  DISCOUNT_PPM_MAX,
  formatUnits,
  parseUnits,
  type Token,
} from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { address, askToConnect, trader } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { drawing, spendableUnits } from "../orders/margin/backing.ts";
import { carryOutAll } from "../orders/sending.ts";
import { failureText, money } from "../orders/wording.ts";
import { Address } from "../ui/Address.tsx";
import { Choice } from "../ui/Choice.tsx";
import { Field } from "../ui/Field.tsx";
import { PPM } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card, Facts } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { exactly, priceUnits, type Terms, whole } from "./terms.ts";
import { t } from "./texts.ts";

const REFRESH_MS = 2_000;
const ROWS = 10; // of a longer queue, and the own bid, until all are asked for
const BID_DOLLARS_MIN = 10n;
const PERCENT_PLACES = 4; // a millionth, in percent

/** The queue for one token, and a bid's price at a discount. */
interface Queue {
  token: Token;
  lent: Token;
  bids: BidView[];
  own: BidView | undefined;
  priceAt: (discountPpm: number) => string;
}

export function Bids({ terms: { lent, pledged, quote } }: { terms: Terms }) {
  const slot = useSignal(0);
  const listed = useLoaded(() => api.get<BidsView>("/v1/loans/bids"), [], { everyMs: REFRESH_MS });
  const token = pledged[slot.value] as Token;
  const bids = listed.value?.bids.filter((bid) => bid.token === token.id) ?? [];
  const own = bids.find(({ account }) => account.toLowerCase() === address.value);
  const price = priceUnits(quote.prices[slot.value] ?? 0n, token);
  const priceAt = (ppm: number) => money((price * BigInt(PPM - ppm)) / BigInt(PPM), lent);
  const queue = { token, lent, bids, own, priceAt };
  const choice = (
    <Choice
      label={t("loans.bids.for")}
      options={pledged.map(({ symbol }, value) => ({ value, label: symbol }))}
      value={slot.value}
      onValue={(value) => (slot.value = value)}
    />
  );
  return (
    <>
      <Card title={t("loans.bids")} columns={2} beside={choice}>
        <Loaded from={listed}>{() => <Listing {...queue} />}</Loaded>
        <p class="report-note">{t("loans.bids.about")}</p>
      </Card>
      <Card title={t("loans.bid", { token: token.symbol })}>
        {trader.value ? (
          <BidForm key={token.id} {...queue} />
        ) : (
          <div class="empty">
            <p>{t("loans.bid.nobody")}</p>
            <button type="button" class="primary" onClick={askToConnect}>
              {t("loans.bid.connect")}
            </button>
          </div>
        )}
      </Card>
    </>
  );
}

function Listing({ token, lent, bids, own, priceAt }: Queue) {
  const showsAll = useSignal(false);
  const columns: Column<BidView>[] = [
    { title: t("loans.bids.turn"), cell: (bid) => bids.indexOf(bid) + 1 },
    {
      title: t("loans.bids.account"),
      cell: (bid) => (
        <>
          <Address hex={bid.account} />{" "}
          {bid === own && <span class="badge">{t("loans.bids.yours")}</span>}
        </>
      ),
    },
    { title: t("loans.discount"), kind: "number", cell: (bid) => discountText(bid.discount_ppm) },
    { title: t("loans.bid.price"), kind: "number", cell: (bid) => priceAt(bid.discount_ppm) },
    { title: t("loans.amount"), kind: "number", cell: ({ units }) => money(units, lent) },
  ];
  return (
    <>
      <Table
        label={t("loans.bids")}
        columns={columns}
        rows={bids.filter((bid, at) => showsAll.value || at < ROWS || bid === own)}
        keyOf={({ account }) => account}
        empty={t("loans.bids.none", { token: token.symbol })}
        stacks
      />
      {bids.length > ROWS && (
        <button type="button" onClick={() => (showsAll.value = !showsAll.value)}>
          {t(showsAll.value ? "loans.bids.fewer" : "loans.bids.all", { count: bids.length })}
        </button>
      )}
    </>
  );
}

function BidForm({ token, lent, own, priceAt }: Queue) {
  const [amount, discount, isTried] = [useSignal(""), useSignal(""), useSignal(false)];
  const { problem, isBusy, run } = useAttempt();
  const units = parseUnits(amount.value, lent.decimals);
  const ppm = discountIn(discount.value);
  const most = spendableUnits(lent.id) + BigInt(own?.units ?? 0);
  const unfit = whyUnfit(units, most, lent);
  const send = (discountPpm: number, money: bigint) =>
    run(async () => {
      const action = bidForPledges(token.id, discountPpm, money);
      const funding = drawing(lent, money - BigInt(own?.units ?? 0));
      await carryOutAll([...funding, { account: address.peek() ?? "", action }]).catch((error) => {
        throw new Error(failureText(error));
      });
      [amount.value, discount.value, isTried.value] = ["", "", false];
      notify(t(money ? "loans.news.bid" : "loans.news.ended", { token: token.symbol }));
    });
  const submit = (event: Event) => {
    event.preventDefault();
    isTried.value = true;
    if (units && !unfit && ppm !== null) void send(ppm, units);
  };
  const standing = own && { sum: money(own.units, lent), discount: discountText(own.discount_ppm) };
  const facts = [
    ...(standing ? [{ name: t("loans.bid.standing"), value: t("loans.bid.terms", standing) }] : []),
    { name: t("loans.bid.available"), value: money(most, lent) },
    ...(ppm === null ? [] : [{ name: t("loans.bid.price"), value: priceAt(ppm) }]),
  ];
  return (
    <form class="stack" onSubmit={submit}>
      <Field
        label={t("loans.amount")}
        unit={lent.symbol}
        value={amount.value}
        problem={!isBusy && (amount.value || isTried.value) && unfit}
        onValue={(typed) => (amount.value = typed)}
      />
      <Field
        label={t("loans.discount")}
        unit="%"
        value={discount.value}
        problem={(discount.value || isTried.value) && ppm === null && t("loans.discount.invalid")}
        onValue={(typed) => (discount.value = typed)}
      />
      <Facts facts={facts} />
      <Problem text={problem} />
      <div class="row">
        <button type="submit" class="primary" aria-busy={isBusy}>
          {t(isBusy ? "orders.status.sending" : own ? "loans.bid.replace" : "loans.bid.set")}
        </button>
        {own && (
          <button type="button" onClick={() => send(0, 0n)}>
            {t("loans.bid.end")}
          </button>
        )}
      </div>
      <p class="report-note">{t("loans.bid.about")}</p>
    </form>
  );
}

function whyUnfit(units: bigint | null, most: bigint, lent: Token): string {
  const least = BID_DOLLARS_MIN * whole(lent);
  if (units === null) return t("loans.amount.invalid", { places: lent.decimals });
  if (units < least) return t("loans.bid.least", { sum: exactly(least, lent) });
  return units > most ? t("loans.bid.most", { sum: exactly(most, lent) }) : "";
}

/** In millionths; null if the text is no discount. */
function discountIn(text: string): number | null {
  const ppm = parseUnits(text, PERCENT_PLACES);
  return ppm !== null && ppm <= DISCOUNT_PPM_MAX ? Number(ppm) : null;
}

function discountText(ppm: number): string {
  return `${formatUnits(ppm, PERCENT_PLACES)}%`;
}
