// The listings that a search finds, as a grid of cards.

import { type ListingCard, queries } from "@outcry/protocol";
import { api } from "../app/connection.ts";
import { Guarded } from "../ui/Guarded.tsx";
import { Written } from "../ui/Written.tsx";
import { Paged } from "./controls.tsx";
import { shopLink } from "./links.ts";
import { Picture } from "./Picture.tsx";
import { Score } from "./Reputation.tsx";
import { t } from "./texts.ts";
import { memberText, priceText } from "./wording.ts";

export type Search = NonNullable<Parameters<typeof queries.marketplace.search>[1]>;

export function Results({ search, empty }: { search: Search; empty: string }) {
  return (
    <section class="shop-grid" aria-label={t("shop.listings")}>
      <Paged
        key={JSON.stringify(search)}
        load={(offset) => queries.marketplace.search(api, { ...search, offset })}
      >
        {({ listings }) =>
          listings.length === 0 ? (
            <p class="card empty">{empty}</p>
          ) : (
            listings.map((card) => (
              <Guarded key={card.number}>
                <Result card={card} />
              </Guarded>
            ))
          )
        }
      </Paged>
    </section>
  );
}

function Result({ card }: { card: ListingCard }) {
  return (
    <a class="card shop-result" href={shopLink("listing", card.number)}>
      <Picture bundle={card.has_thumbnail ? card.bundle : null} />
      <div>
        {card.is_featured && <span class="badge shop-marked">{t("shop.featured")}</span>}
        <p class="shop-title">
          <Written text={card.title} />
        </p>
        <p class="row">
          <strong class="shop-price">{priceText(card.price, card.token)}</strong>
          {card.kind !== "goods" && <span class="badge">{t(`shop.kind.${card.kind}`)}</span>}
          {card.stock === 0 && <span class="badge down">{t("shop.soldOut")}</span>}
        </p>
        <p class="report-note">{memberText({ name: card.seller_name, address: card.seller })}</p>
        <Score of={card.reputation} />
      </div>
    </a>
  );
}
