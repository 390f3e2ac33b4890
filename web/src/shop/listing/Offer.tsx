// A listing's price, the choice of variant and quantity, and the way to the checkout.

import { useSignal } from "@preact/signals";
import { address, askToConnect, trader } from "../../account/session.ts";
import { Requirement, useLacksClaim } from "../../claims/Claims.tsx";
import { t as claimText } from "../../claims/texts.ts";
import { Dialog } from "../../ui/Dialog.tsx";
import { Field } from "../../ui/Field.tsx";
import { percent } from "../../ui/format.ts";
import { lazy } from "../../ui/lazy.tsx";
import { Facts } from "../../ui/Report.tsx";
import { Menu } from "../controls.tsx";
import { REFRESH } from "../refreshing.ts";
import { t } from "../texts.ts";
import { dayText, priceText } from "../wording.ts";
import type { Listed } from "./Listing.tsx";
import { usePendingPayment } from "./pending.ts";

const Checkout = lazy(async () => (await import("./Checkout.tsx")).Checkout);

/** What the buyer has seen and chosen. A later revision does not change it, but has it refused. */
export interface Item extends Listed {
  variant: number;
  quantity: number;
}

export function Offer({ view, document }: Listed) {
  const chosen = useSignal(view.variants.find(({ stock }) => stock)?.id);
  const typed = useSignal("1");
  const item = useSignal<Item | null>(null);
  const variant = Math.max(
    0,
    view.variants.findIndex(({ id }) => id === chosen.value),
  );
  const { price = 0, stock = 0 } = view.variants[variant] ?? {};
  const quantity = /^\s*\d+\s*$/.test(typed.value) ? Number(typed.value) : 0;
  const isInStock = quantity >= 1 && quantity <= Number(stock);
  const obstacle = useObstacle(view);
  const begin = () => {
    if (trader.value) item.value = { view, document, variant, quantity };
    else askToConnect();
  };
  return (
    <>
      <p class="shop-price large">{priceText(price, view.token)}</p>
      {view.variants.length > 1 && (
        <Menu
          label={t("shop.variant")}
          options={view.variants.map(({ id }, at) => [id, document.variants[at] || `${at + 1}`])}
          value={view.variants[variant]?.id ?? 0}
          onValue={(id) => (chosen.value = id)}
        />
      )}
      <Field
        label={t("shop.quantity")}
        inputMode="numeric"
        suffix={<span class="muted">{t("shop.stock", { stock })}</span>}
        value={typed.value}
        problem={!isInStock && stock !== 0 && t("shop.quantity.invalid", { stock })}
        onValue={(text) => (typed.value = text)}
      />
      {view.requirement && <Requirement of={view.requirement} class="shop-callout" />}
      {view.delisting_ppm !== 0 && (
        <p class="warning">
          {t("shop.delisting", { share: percent(Number(view.delisting_ppm), 0) })}
        </p>
      )}
      {obstacle && <p class="warning">{obstacle}</p>}
      <button type="button" class="primary" disabled={!isInStock || !!obstacle} onClick={begin}>
        {t(stock === 0 ? "shop.soldOut" : "shop.buy")}
      </button>
      <Terms view={view} />
      {item.value && (
        <Dialog title={t("shop.checkout")} onClose={() => (item.value = null)}>
          <Checkout key={address.value} item={item.value} />
        </Dialog>
      )}
    </>
  );
}

/** The reason why the account cannot buy now, or "". */
function useObstacle({ number, state, seller, requirement }: Listed["view"]): string {
  const [lacksClaim, isPending] = [useLacksClaim(requirement, REFRESH), usePendingPayment(number)];
  if (isPending) return t("shop.pay.pending");
  if (state !== "open") return t(`shop.listing.${state}`);
  if (seller.address.toLowerCase() === address.value) return t("shop.listing.own");
  return lacksClaim ? claimText("claims.missing") : "";
}

function Terms({ view }: Pick<Listed, "view">) {
  const cheapest = view.shipping.toSorted((one, other) => Number(one) - Number(other)).slice(0, 1);
  const facts = [
    ...cheapest.map((units) => ({
      name: t("shop.shipping.from"),
      value: priceText(units, view.token),
    })),
    { name: t("shop.handling"), value: view.handling_days },
    { name: t("shop.expires"), value: dayText(view.expires_ms) },
  ];
  return (
    <>
      <Facts facts={facts} />
      <p class="shop-callout">
        {t(view.kind === "digital" ? "shop.escrow.digital" : "shop.escrow")}
      </p>
    </>
  );
}
