// The account's purchases, sales or cases.

import { type PurchaseView, queries, type Units } from "@outcry/protocol";
import { useState } from "preact/hooks";
import { address, askToConnect } from "../../account/session.ts";
import { api } from "../../app/connection.ts";
import { Choice } from "../../ui/Choice.tsx";
import { Written } from "../../ui/Written.tsx";
import { Paged } from "../controls.tsx";
import { shopLink } from "../links.ts";
import { Picture } from "../Picture.tsx";
import { REFRESH } from "../refreshing.ts";
import { t } from "../texts.ts";
import { dayText, deadlineText, priceText } from "../wording.ts";
import type { Role } from "./roles.ts";

const SELECTIONS = ["all", "open", "turn"] as const;

export function PurchaseList({ as: role }: { as: Role }) {
  const [only, setOnly] = useState<(typeof SELECTIONS)[number]>("all");
  const owner = address.value;
  if (!owner) {
    return (
      <div class="card empty">
        <p>{t("shop.list.connect")}</p>
        <button type="button" class="primary" onClick={askToConnect}>
          {t("shop.connect")}
        </button>
      </div>
    );
  }
  const options = SELECTIONS.map((value) => ({ value, label: t(`shop.only.${value}`) }));
  const load = (before?: Units) =>
    queries.marketplace.purchases(api, { address: owner, role, only, before });
  return (
    <div class="stack">
      <div class="report-head">
        <h1>{t(`shop.list.${role}`)}</h1>
        <Choice label={t("shop.only")} options={options} value={only} onValue={setOnly} />
      </div>
      <Paged key={only} load={load} repetition={REFRESH}>
        {({ purchases, next, forgotten }) => (
          <>
            {purchases.map((one) => (
              <Row key={one.number} purchase={one} as={role} />
            ))}
            {purchases.length === 0 && (
              <p class="card empty">{t(`shop.list.none.${only === "all" ? role : only}`)}</p>
            )}
            {next === null && forgotten !== 0 && (
              <p class="report-note">{t("shop.list.forgotten", { forgotten })}</p>
            )}
          </>
        )}
      </Paged>
    </div>
  );
}

function Row({ purchase, as }: { purchase: PurchaseView; as: Role }) {
  const party = purchase[as];
  return (
    <a class="card shop-row" href={shopLink("purchase", purchase.number)}>
      <PurchasedItem purchase={purchase} />
      <p class="row">
        <span class="badge">{t(`shop.state.${purchase.state}`)}</span>
        {party?.has_turn && (
          <span class="badge shop-marked">
            {t("shop.turn.until", { time: deadlineText(purchase.deadline_ms) })}
          </span>
        )}
        {party?.steps.includes("review") && <span class="badge">{t("shop.step.review")}</span>}
      </p>
    </a>
  );
}

export function PurchasedItem({ purchase }: { purchase: PurchaseView }) {
  const { number, title, listing, total, token, paid_ms } = purchase;
  return (
    <div class="shop-item">
      <Picture bundle={purchase.has_thumbnail ? purchase.bundle : null} />
      <div>
        <p class="shop-title">
          <Written text={title || t("shop.listing.numbered", { listing })} />
        </p>
        <p class="shop-price">{priceText(total, token)}</p>
        <p class="report-note">
          {t("shop.purchase", { number })} · {dayText(paid_ms)}
        </p>
      </div>
    </div>
  );
}
