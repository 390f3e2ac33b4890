// The seller's side of the shop, at #/shop/sell.

import { askToConnect, trader } from "../../account/session.ts";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { place, shopLink } from "../links.ts";
import { REFRESH } from "../refreshing.ts";
import { Arbitrating } from "./Arbitrating.tsx";
import { EditListing, NewListing } from "./form/ListingForm.tsx";
import { OwnListings } from "./OwnListings.tsx";
import { Profile } from "./Profile.tsx";
import { Import } from "./sheets/Import.tsx";
import { AfterTerms } from "./Terms.tsx";
import { readTariff, type Tariff } from "./tariff.ts";
import { t } from "./texts.ts";
import "./selling.css";

const VIEWS = ["listings", "new", "import", "profile", "arbiter"] as const;

export function Selling() {
  const seller = trader.value?.account;
  const tariff = useLoaded(readTariff, [], { everyMs: REFRESH.everyMs });
  const shown = VIEWS.find((view) => view === place.value.parts[1]) ?? "listings";
  if (!seller) {
    return (
      <div class="card empty">
        <p>{t("selling.nobody")}</p>
        <button type="button" class="primary" onClick={askToConnect}>
          {t("selling.connect")}
        </button>
      </div>
    );
  }
  return (
    <div key={seller} class="selling stack">
      <nav aria-label={t("selling.title")}>
        {VIEWS.map((view) => (
          <a key={view} href={shopLink("sell", view)} aria-current={view === shown && "page"}>
            {t(`selling.view.${view}`)}
          </a>
        ))}
      </nav>
      <Loaded from={tariff}>{(found) => <View seller={seller} tariff={found} />}</Loaded>
    </div>
  );
}

function View(props: { seller: string; tariff: Tariff }) {
  const [, view, number] = place.value.parts;
  if (view === "edit") return <EditListing number={Number(number)} {...props} />;
  if (view === "profile") return <Profile {...props} />;
  if (view === "arbiter") return <Arbitrating {...props} />;
  if (view !== "new" && view !== "import") return <OwnListings {...props} />;
  return (
    <AfterTerms>{view === "new" ? <NewListing {...props} /> : <Import {...props} />}</AfterTerms>
  );
}
