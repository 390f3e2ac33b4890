// The shop's frame: its search field, its sections, and the view that the address names.

import { isRefused, queries, type ShopView } from "@outcry/protocol";
import { useLayoutEffect } from "preact/hooks";
import { address } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { noteUseOf } from "../app/later.ts";
import { Guarded } from "../ui/Guarded.tsx";
import { lazy } from "../ui/lazy.tsx";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Browse, SearchField } from "./Browse.tsx";
import { place, shopLink } from "./links.ts";
import { Listing } from "./listing/Listing.tsx";
import { Member } from "./Member.tsx";
import { PurchaseList } from "./purchases/PurchaseList.tsx";
import { ROLES, SECTIONS } from "./purchases/roles.ts";
import { TurnCount } from "./purchases/turns.tsx";
import { REFRESH } from "./refreshing.ts";
import { t } from "./texts.ts";
import "./shop.css";

const Purchase = lazy(async () => (await import("./purchases/Purchase.tsx")).Purchase);
const Selling = lazy(async () => (await import("./selling/Selling.tsx")).Selling);
const NO_MARKETPLACE = "E393";

noteUseOf("shop");

export function ShopPage() {
  const shop = useLoaded(() => queries.marketplace.shop(api), [], REFRESH);
  const path = place.value.parts.join("/");
  useLayoutEffect(() => void document.querySelector("main")?.scrollTo(0, 0), [path]);
  if (isRefused(shop.error, NO_MARKETPLACE)) return <p class="card empty">{t("shop.absent")}</p>;
  return (
    <div class="shop stack">
      <div class="shop-head">
        <SearchField />
        <Sections />
      </div>
      <Guarded key={path}>
        <Loaded from={shop}>{(found) => <View shop={found} />}</Loaded>
      </Guarded>
    </div>
  );
}

function View({ shop }: { shop: ShopView }) {
  const [view, name = ""] = place.value.parts;
  const role = ROLES.find((one) => SECTIONS[one] === view);
  if (role) return <PurchaseList key={address.value} as={role} />;
  if (view === "sell") return <Selling />;
  if (view === "listing") return <Listing number={name} />;
  if (view === "purchase") return <Purchase key={address.value} number={name} />;
  if (view === "member") return <Member address={name} />;
  return <Browse shop={shop} />;
}

function Sections() {
  const [shown = ""] = place.value.parts;
  const link = (view: string) =>
    ({ href: shopLink(view), "aria-current": view === shown && "page" }) as const;
  return (
    <nav class="shop-sections" aria-label={t("shop.sections")}>
      <a {...link("")}>{t("shop.browse")}</a>
      {ROLES.map((role) => (
        <a key={role} {...link(SECTIONS[role])}>
          {t(`shop.list.${role}`)}
          <TurnCount as={role} />
        </a>
      ))}
      <a {...link("sell")}>{t("shop.sell")}</a>
    </nav>
  );
}
