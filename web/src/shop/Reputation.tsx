// Stars, always beside the commission that they have cost.

import type { ReputationView, ShopMemberView } from "@outcry/protocol";
import { amount } from "../ui/format.ts";
import { Facts } from "../ui/Report.tsx";
import { shopLink } from "./links.ts";
import { t } from "./texts.ts";
import { dayText, memberText } from "./wording.ts";

export const STARS = [1, 2, 3, 4, 5];

export function Stars({ count }: { count: number }) {
  return (
    <span class="shop-stars" role="img" aria-label={t("shop.stars", { count })}>
      {STARS.map((star) => (star <= Math.round(count) ? "★" : "☆")).join("")}
    </span>
  );
}

export function Score({ of: { score, reviews, commission_cents } }: { of: ReputationView }) {
  if (score === null) return <p class="shop-score muted">{t("shop.score.none")}</p>;
  const count = Math.round(Number(score) / 10) / 10;
  return (
    <p class="shop-score">
      <Stars count={count} /> {count.toFixed(1)} <span class="muted">({reviews})</span>{" "}
      <span class="muted">{t("shop.score.paid", { sum: amount(commission_cents, 2, 2) })}</span>
    </p>
  );
}

export function Reputation({ member, as }: { member: ShopMemberView; as: "seller" | "buyer" }) {
  const record = member[`as_${as}`];
  const facts = [
    { name: t(`shop.partners.${as}`), value: record.partners },
    { name: t("shop.disputesLost"), value: record.disputes_lost },
    { name: t("shop.since"), value: member.since_ms === null ? "–" : dayText(member.since_ms) },
  ];
  return (
    <>
      <Score of={record} />
      <Facts facts={facts} />
    </>
  );
}

export function MemberLink({ name, address }: { name: string; address: string }) {
  return (
    <a href={shopLink("member", address)} title={address}>
      {memberText({ name, address })}
    </a>
  );
}
