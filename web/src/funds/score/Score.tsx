// The privacy score of the next step, and what would raise it.

import { LOWEST_LEVEL, type PrivacyScore } from "@outcry/protocol/score";
import { t } from "../texts.ts";

export function Score({ score: { owners, remedies } }: { score: PrivacyScore }) {
  const advice = remedies.map((remedy) => t(`funds.remedy.${remedy}`)).join("; ");
  return (
    <p class={owners < LOWEST_LEVEL ? "warning" : ""}>
      <strong>{t("funds.score", { owners })}</strong>{" "}
      {owners > 1 ? t("funds.score.hidden", { owners }) : t("funds.score.alone")}{" "}
      {advice && t("funds.score.advice", { advice })}
    </p>
  );
}
