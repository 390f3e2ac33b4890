// The checkout: shipping, address, arbiter, and the token to pay in.

import type { ArbiterView, Token } from "@outcry/protocol";
import { bestQuote, conversionOf } from "@outcry/protocol/liquidity";
import { type Signal, useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { Problem } from "../../account/attempt.tsx";
import { address as account } from "../../account/session.ts";
import { network } from "../../app/connection.ts";
import { tokenOf } from "../../app/tokens.ts";
import { Available } from "../../available/Available.tsx";
import { availability } from "../../available/availability.ts";
import { countryText } from "../../claims/countries.ts";
import { PoolForm, slippagePpm } from "../../liquidity/controls.tsx";
import { REFRESH, readOwnVenues } from "../../liquidity/pools.ts";
import { rateText } from "../../liquidity/wording.ts";
import { money, moneyNeeded } from "../../orders/wording.ts";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Facts } from "../../ui/Report.tsx";
import { Written } from "../../ui/Written.tsx";
import { bound, Menu, type Option, RemarkField } from "../controls.tsx";
import { shopKey } from "../key.ts";
import { Picture } from "../Picture.tsx";
import { t } from "../texts.ts";
import { dayText, memberText, priceText } from "../wording.ts";
import type { Item } from "./Offer.tsx";
import { pay } from "./paying.ts";
import { newestPurchase } from "./pending.ts";

export function Checkout({ item }: { item: Item }) {
  const { view, document, variant, quantity } = item;
  const read = async () => (await newestPurchase(account.value ?? "", view.number)) ?? null;
  return (
    <Loaded from={useLoaded(read, [])}>
      {(earlier) => (
        <>
          <div class="shop-item">
            <Picture bundle={document.thumbnail && view.bundle} />
            <div>
              <strong class="shop-title">
                <Written text={document.title} />
              </strong>
              <p class="muted shop-title">
                {quantity} × <Written text={document.variants[variant] || t("shop.piece")} />
              </p>
            </div>
          </div>
          {earlier && (
            <p class="warning">{t("shop.pay.again", { day: dayText(earlier.paid_ms) })}</p>
          )}
          <OrderForm item={item} after={Number(earlier?.number ?? 0)} />
        </>
      )}
    </Loaded>
  );
}

function OrderForm({ item, after }: { item: Item; after: number }) {
  const { view, variant, quantity } = item;
  const [shipping, arbiter, symbol] = [useSignal(0), useSignal(""), useSignal(view.token)];
  const [address, country, message] = [useSignal(""), useSignal(""), useSignal("")];
  const served = item.document.shipping[shipping.value]?.countries ?? [];
  const subtotal = BigInt(view.variants[variant]?.price ?? 0) * BigInt(quantity);
  const total = subtotal + BigInt(view.shipping[shipping.value] ?? 0);
  const [token, converts] = [tokenOf(symbol.value), symbol.value !== view.token];
  const { quote, isStale } = useQuote(token, tokenOf(view.token), total);
  const conversion = quote ? conversionOf(quote, slippagePpm.value) : null;
  const spending = [[token, conversion?.give ?? total]] as const;
  const work = () => {
    const note = { address: address.value.trim(), message: message.value.trim() };
    const choices = { shipping: shipping.value, country: country.value, arbiter: arbiter.value };
    return pay({ ...item, ...note, ...choices, total, conversion, after }, spending);
  };
  const facts = [
    { name: t("shop.subtotal"), value: priceText(subtotal, view.token) },
    {
      name: t("shop.shipping"),
      value: total > subtotal && priceText(total - subtotal, view.token),
    },
    { name: t("shop.total"), value: priceText(total, view.token), tone: "shop-price" },
    { name: t("shop.pay.expected"), value: quote && moneyNeeded(quote.given, token) },
  ];
  return (
    <PoolForm
      verb={
        conversion
          ? t("shop.pay.most", { sum: moneyNeeded(conversion.give, token) })
          : t("shop.pay", { sum: priceText(total, view.token) })
      }
      submission={converts && !quote ? null : { spending, legs: quote?.legs, work }}
      isStale={isStale}
      hasSlippage={converts}
    >
      {view.shipping.length > 0 && <ShippingMenu item={item} chosen={shipping} />}
      {view.kind === "goods" && (
        <RemarkField label={t("shop.address.label")} text={address} required />
      )}
      {view.kind === "goods" && served.length > 0 && (
        <CountryMenu served={served} chosen={country} />
      )}
      <RemarkField label={t("shop.message.label")} text={message} rows={1} />
      <ArbiterMenu named={view.arbiters} chosen={arbiter} />
      <TokenMenu priced={view.token} chosen={symbol} />
      <Available token={token} />
      <Facts facts={facts.filter(({ value }) => value)} />
      <Problem text={quote === null ? t("shop.pay.noRoute") : ""} />
      <p class="report-note">
        {converts && t("shop.pay.converted", { token: view.token })}{" "}
        {t(shopKey.value ? "shop.pay.signOnce" : "shop.pay.signTwice")}
      </p>
    </PoolForm>
  );
}

/** The best conversion to exactly `units`: null without a route, undefined if none is needed yet. */
function useQuote(from: Token, to: Token, units: bigint) {
  const converts = from !== to;
  const read = async () => (converts ? readOwnVenues() : undefined);
  const { value: venues, error } = useLoaded(read, [converts], REFRESH);
  const quote = useMemo(() => {
    const request = { from: from.id, to: to.id, units, isExactOutput: true };
    return converts ? venues && bestQuote(venues, request) : undefined;
  }, [venues, from, to, units]);
  return { quote, isStale: error !== undefined };
}

function ShippingMenu({
  item: { view, document },
  chosen,
}: {
  item: Item;
  chosen: Signal<number>;
}) {
  const countries = document.shipping[chosen.value]?.countries.map(countryText).join(", ");
  const options = view.shipping.map(
    (units, at): Option<number> => [
      at,
      `${priceText(units, view.token)}: ${document.shipping[at]?.name ?? at + 1}`,
    ],
  );
  return (
    <>
      <Menu label={t("shop.shipping")} options={options} {...bound(chosen)} />
      {countries && <p class="report-note">{t("shop.shipping.to", { countries })}</p>}
    </>
  );
}

function CountryMenu({ served, chosen }: { served: string[]; chosen: Signal<string> }) {
  const options = [...new Set(served)]
    .map((code): Option<string> => [code, countryText(code)])
    .sort(([, one], [, other]) => one.localeCompare(other));
  return (
    <Menu
      label={t("shop.country")}
      options={[["", t("shop.country.choose")], ...options]}
      {...bound(chosen)}
      value={served.includes(chosen.value) ? chosen.value : ""}
    />
  );
}

function ArbiterMenu({ named, chosen }: { named: ArbiterView[]; chosen: Signal<string> }) {
  const others = named.filter(({ address }) => address.toLowerCase() !== account.value);
  const options = others.map(
    (one): Option<string> => [
      one.address,
      t("shop.arbiter.named", { name: memberText(one), fee: rateText(Number(one.fee_ppm)) }),
    ],
  );
  const {
    rulings = 0,
    missed = 0,
    languages,
  } = others.find((one) => one.address === chosen.value) ?? {};
  return (
    <>
      <Menu
        label={t("shop.arbiter")}
        options={[["", t("shop.arbiter.drawn")], ...options]}
        {...bound(chosen)}
      />
      {languages && (
        <p class="report-note">
          {t("shop.arbiter.record", { rulings, missed, languages: languages.join(", ") })}
        </p>
      )}
    </>
  );
}

function TokenMenu({ priced, chosen }: { priced: string; chosen: Signal<string> }) {
  const options = network.tokens
    .filter(
      ({ id, symbol }) => [priced, chosen.value].includes(symbol) || availability(id).units > 0n,
    )
    .map(
      (token): Option<string> => [
        token.symbol,
        t("shop.pay.token", {
          token: token.symbol,
          sum: money(availability(token.id).units, token),
        }),
      ],
    );
  return <Menu label={t("shop.pay.with")} options={options} {...bound(chosen)} />;
}
