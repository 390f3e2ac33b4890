// A member's profile, reputation, listings and reviews.

import { queries, type ShopMemberView } from "@outcry/protocol";
import { fetchDocument, readProfile } from "@outcry/protocol/shop";
import { api } from "../app/connection.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { Written } from "../ui/Written.tsx";
import { Picture } from "./Picture.tsx";
import { Reputation } from "./Reputation.tsx";
import { Results } from "./Results.tsx";
import { Reviews } from "./Reviews.tsx";
import { t } from "./texts.ts";
import { memberText } from "./wording.ts";

export function Member({ address }: { address: string }) {
  return (
    <Loaded from={useLoaded(() => queries.marketplace.member(api, { address }), [address])}>
      {(member) => (
        <>
          <div class="shop-member">
            <Profile member={member} />
            {(["seller", "buyer"] as const).map((role) => (
              <Card key={role} title={t(`shop.member.${role}`)}>
                <Reputation member={member} as={role} />
              </Card>
            ))}
          </div>
          <h2>{t("shop.listings")}</h2>
          <Results search={{ seller: address, order: "newest" }} empty={t("shop.member.empty")} />
          <Reviews address={address} />
        </>
      )}
    </Loaded>
  );
}

function Profile({ member }: { member: ShopMemberView }) {
  const bundle = member.profile;
  const found = useLoaded(async () => bundle && fetchDocument(api, bundle), [bundle]);
  const { about, location, picture } = readProfile(found.value);
  return (
    <div class="card shop-profile">
      {picture && <Picture bundle={bundle} cid={picture.cid} />}
      <div class="stack">
        <h1>{memberText(member)}</h1>
        <code class="muted">{member.address}</code>
        <p class="shop-text">
          <Written text={[location, about].filter(Boolean).join("\n")} />
        </p>
      </div>
    </div>
  );
}
