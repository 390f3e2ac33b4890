// One listing: what it is, its offer, its seller, its reviews and its discussion.

import { queries, type ShopListingView } from "@outcry/protocol";
import { checkedListing, type ListingDocument } from "@outcry/protocol/shop";
import { api } from "../../app/connection.ts";
import { Discussion } from "../../chat/PublicRoom.tsx";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Card } from "../../ui/Report.tsx";
import { Written } from "../../ui/Written.tsx";
import { searchLink } from "../links.ts";
import { MemberLink, Reputation } from "../Reputation.tsx";
import { Reviews } from "../Reviews.tsx";
import { REFRESH } from "../refreshing.ts";
import { failInOwnWords } from "../sending.ts";
import { t } from "../texts.ts";
import { categoryText } from "../wording.ts";
import { Description, Gallery } from "./Description.tsx";
import { Offer } from "./Offer.tsx";
import { ReportButton } from "./ReportButton.tsx";

export interface Listed {
  view: ShopListingView;
  document: ListingDocument;
}

export function Listing({ number }: { number: string }) {
  const listed = useLoaded(() => read(number), [number], REFRESH);
  return <Loaded from={listed}>{(found) => <Details {...found} />}</Loaded>;
}

async function read(number: string): Promise<Listed> {
  const view = await queries.marketplace.listing(api, { number }).catch(failInOwnWords);
  const document = checkedListing(api, view);
  if (!document) throw new Error(t("shop.listing.unread"));
  return { view, document };
}

function Details({ view, document }: Listed) {
  const { bundle, category, seller, number } = view;
  return (
    <div class="shop-listing">
      <Gallery key={bundle} bundle={bundle} document={document} />
      <div class="stack shop-aside">
        <div class="card stack">
          <p class="row">
            <a href={searchLink({ category })}>{categoryText(category)}</a>
            <span class="badge">{t(`shop.kind.${view.kind}`)}</span>
            {view.is_featured && <span class="badge shop-marked">{t("shop.featured")}</span>}
          </p>
          <h1 class="shop-heading">
            <Written text={document.title} />
          </h1>
          <Offer view={view} document={document} />
        </div>
        <Card title={t("shop.role.seller")} beside={<MemberLink {...seller} />}>
          <Reputation member={seller} as="seller" />
          {seller.as_seller.score !== null && <p class="report-note">{t("shop.score.about")}</p>}
        </Card>
      </div>
      <div class="stack">
        <Card title={t("shop.description")} beside={<ReportButton listing={number} />}>
          <Description bundle={bundle} document={document} />
        </Card>
        <Reviews address={seller.address} listing={number} />
        {view.state === "open" && (
          <Card title={t("shop.discussion")}>
            <div class="shop-room">
              <Discussion name={`listing-${number}`} />
            </div>
          </Card>
        )}
      </div>
    </div>
  );
}
