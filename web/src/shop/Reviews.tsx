// The reviews that a member has got, with the answers.

import { queries, type ReviewView, type Units } from "@outcry/protocol";
import { api } from "../app/connection.ts";
import { Card } from "../ui/Report.tsx";
import { Written } from "../ui/Written.tsx";
import { Paged } from "./controls.tsx";
import { MemberLink, Stars } from "./Reputation.tsx";
import { t } from "./texts.ts";
import { dayText } from "./wording.ts";

export function Reviews({ address, listing }: { address: string; listing?: Units }) {
  return (
    <Card title={t("shop.reviews")}>
      <Paged load={(before) => queries.marketplace.reviews(api, { address, listing, before })}>
        {({ reviews }) =>
          reviews.length === 0 ? (
            <p class="muted">{t("shop.reviews.none")}</p>
          ) : (
            reviews.map((review) => <Review key={review.purchase} review={review} />)
          )
        }
      </Paged>
    </Card>
  );
}

export function Review({ review }: { review: ReviewView }) {
  const { stars, role, outcome, title, text, answer } = review;
  return (
    <article class="shop-review">
      <p class="row">
        {stars !== null && <Stars count={Number(stars)} />}
        <MemberLink name={review.author_name} address={review.author} />
        <span class="badge">{t(`shop.role.${role}`)}</span>
        {outcome !== "released" && <span class="badge">{t(`shop.state.${outcome}`)}</span>}
        <span class="muted">{dayText(review.time_ms)}</span>
      </p>
      <p class="report-note shop-title">
        <Written text={title} />
      </p>
      <p class="shop-text">{stars === null ? t("shop.review.sealed") : <Written text={text} />}</p>
      {answer && (
        <blockquote class="shop-text">
          <p class="muted">{t("shop.review.answer")}</p>
          <Written text={answer} />
        </blockquote>
      )}
    </article>
  );
}
