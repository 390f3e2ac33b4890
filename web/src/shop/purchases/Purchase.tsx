// One purchase, as its buyer, seller or arbiter sees it.

import { type PurchaseView, queries } from "@outcry/protocol";
import { fetchDocument, readListing } from "@outcry/protocol/shop";
import { useState } from "preact/hooks";
import { api } from "../../app/connection.ts";
import { Dialog } from "../../ui/Dialog.tsx";
import { lazy } from "../../ui/lazy.tsx";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Card, Facts } from "../../ui/Report.tsx";
import { Written } from "../../ui/Written.tsx";
import { shopLink } from "../links.ts";
import { Description, Gallery } from "../listing/Description.tsx";
import { MemberLink } from "../Reputation.tsx";
import { Review } from "../Reviews.tsx";
import { REFRESH } from "../refreshing.ts";
import { failInOwnWords } from "../sending.ts";
import { t } from "../texts.ts";
import { priceText } from "../wording.ts";
import { Delivery, OrderAddress } from "./Notes.tsx";
import { PurchasedItem } from "./PurchaseList.tsx";
import { ownRole, ROLES } from "./roles.ts";
import { Status } from "./Status.tsx";

const Room = lazy(async () => (await import("./Room.tsx")).Room);
const PAYMENTS = ["refunded", "proceeds", "commission", "arbiter_fee"] as const;

export function Purchase({ number }: { number: string }) {
  const read = () => queries.marketplace.purchase(api, { number }).catch(failInOwnWords);
  return (
    <Loaded from={useLoaded(read, [number], REFRESH)}>
      {(found) => <Details purchase={found} />}
    </Loaded>
  );
}

function Details({ purchase }: { purchase: PurchaseView }) {
  const { number, title, note, delivery, reviews } = purchase;
  const role = ownRole(purchase);
  return (
    <>
      <h1 class="shop-title">
        <Written text={title || t("shop.purchase", { number })} />
      </h1>
      <div class="shop-purchase">
        <div class="stack">
          <Status purchase={purchase} />
          {role === "seller" && note && <OrderAddress cid={note} />}
          {role === "buyer" && delivery && <Delivery number={number} cid={delivery} />}
          {reviews.length > 0 && (
            <Card title={t("shop.reviews")}>
              {reviews.map((review) => (
                <Review key={review.role} review={review} />
              ))}
            </Card>
          )}
        </div>
        <Summary purchase={purchase} />
        {role && (
          <Card title={t("shop.room")}>
            <Room purchase={purchase} />
          </Card>
        )}
      </div>
    </>
  );
}

function Summary({ purchase }: { purchase: PurchaseView }) {
  const [showsRevision, showRevision] = useState(false);
  const { variant, shipping, quantity, token, revision } = purchase;
  const facts = [
    { name: t("shop.variant"), value: variant && <Written text={variant} /> },
    { name: t("shop.quantity"), value: quantity },
    { name: t("shop.shipping"), value: shipping && <Written text={shipping} /> },
    ...ROLES.map((role) => ({
      name: t(`shop.role.${role}`),
      value: purchase[role] && <MemberLink {...purchase[role]} />,
    })),
    ...PAYMENTS.map((part) => ({
      name: t(`shop.paid.${part}`),
      value: purchase[part] && priceText(purchase[part], token),
    })),
  ];
  return (
    <div class="card stack shop-aside">
      <PurchasedItem purchase={purchase} />
      <Facts facts={facts.filter(({ value }) => value)} />
      <button type="button" onClick={() => showRevision(true)}>
        {t("shop.revision.show")}
      </button>
      {showsRevision && (
        <Dialog title={t("shop.revision", { revision })} isWide onClose={() => showRevision(false)}>
          <Revision bundle={purchase.bundle} />
          <a href={shopLink("listing", purchase.listing)}>{t("shop.revision.present")}</a>
        </Dialog>
      )}
    </div>
  );
}

function Revision({ bundle }: { bundle: string }) {
  return (
    <Loaded from={useLoaded(() => fetchDocument(api, bundle).then(readListing), [bundle])}>
      {(document) => (
        <>
          <h3 class="shop-heading">
            <Written text={document.title} />
          </h3>
          <Gallery bundle={bundle} document={document} />
          <Description bundle={bundle} document={document} />
        </>
      )}
    </Loaded>
  );
}
