// How far a purchase has come, what happens at its deadline, and the steps that the account can take.

import type { PurchaseView } from "@outcry/protocol";
import { useLayoutEffect, useState } from "preact/hooks";
import { Dialog } from "../../ui/Dialog.tsx";
import { Card } from "../../ui/Report.tsx";
import { Steps } from "../../ui/Steps.tsx";
import { t } from "../texts.ts";
import { deadlineText, priceText } from "../wording.ts";
import { ownRole } from "./roles.ts";
import { FORMS, type StepName } from "./StepForms.tsx";

const USUAL_COURSE = ["paid", "accepted", "shipped", "released"] as const;
const IN_DISPUTE = ["drawing", "disputed", "ruled"];
const LEADING: readonly StepName[] = ["accept", "ship", "rule", "review"];

export function Status({ purchase }: { purchase: PurchaseView }) {
  const { state, token, ruling } = purchase;
  const role = ownRole(purchase);
  const { steps = [], has_turn } = (role && purchase[role]) ?? {};
  const sums = [
    ["shop.ruling", ruling],
    ["shop.offer.buyer", purchase.buyer.offer],
    ["shop.offer.seller", purchase.seller.offer],
  ] as const;
  const time = deadlineText(purchase.deadline_ms);
  return (
    <Card
      title={t(`shop.state.${state}`)}
      beside={has_turn && <span class="badge shop-marked">{t("shop.only.turn")}</span>}
    >
      <Course state={state} />
      {sums.map(
        ([key, units]) =>
          units !== null && <strong key={key}>{t(key, { sum: priceText(units, token) })}</strong>,
      )}
      <p class="shop-callout">
        {t(outlookOf(purchase), { time })}{" "}
        {steps.includes("review") && t("shop.review.until", { time })}
      </p>
      <StepButtons purchase={purchase} offered={steps} />
    </Card>
  );
}

/** The key of the sentence on what happens if nobody acts, or has happened. */
function outlookOf({ state, ruling, is_last_hearing }: PurchaseView) {
  if (state === "disputed" && is_last_hearing) return "shop.outlook.lastHearing";
  if (state === "drawing" && ruling !== null) return "shop.outlook.appeal";
  return `shop.outlook.${state}` as const;
}

function Course({ state }: Pick<PurchaseView, "state">) {
  const reached = (USUAL_COURSE as readonly string[]).indexOf(state);
  if (reached < 0 || state === "released") return null; // which may have skipped steps
  return (
    <Steps
      label={t("shop.course")}
      steps={USUAL_COURSE.map((one, at) => ({
        title: t(`shop.state.${one}`),
        state: at <= reached ? "done" : "later",
      }))}
    />
  );
}

function StepButtons({ purchase, offered }: { purchase: PurchaseView; offered: string[] }) {
  const [begun, begin] = useState<StepName | null>(null);
  // In a dispute, "Release payment" would read as accepting the ruling.
  const release = IN_DISPUTE.includes(purchase.state) ? "concede" : "confirm";
  const names = offered.map((step) => (step === "confirm" ? release : step));
  const steps = (Object.keys(FORMS) as StepName[]).filter((step) => names.includes(step));
  const leads = (step: StepName) =>
    step === "confirm" ? purchase.state === "shipped" : LEADING.includes(step);
  // A form can end after its step has closed it, and the next was opened.
  const close = () => begin((shown) => (shown === begun ? null : shown));
  const Form = begun && steps.includes(begun) && FORMS[begun];
  useLayoutEffect(() => void (Form || close()), [Form]);
  return (
    <div class="row shop-steps">
      {steps.map((step) => (
        <button
          key={step}
          type="button"
          class={leads(step) ? "primary" : ""}
          onClick={() => begin(step)}
        >
          {t(`shop.step.${step}`)}
        </button>
      ))}
      {Form && (
        <Dialog title={t(`shop.step.${begun}`)} onClose={close}>
          <Form purchase={purchase} step={begun} onDone={close} />
        </Dialog>
      )}
    </div>
  );
}
