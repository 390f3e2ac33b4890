// A form for each step of a purchase, which says what the step does before it is taken.

import {
  type Action,
  encoders,
  formatUnits,
  type PurchaseView,
  parseUnits,
} from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { Problem, useAttempt } from "../../account/attempt.tsx";
import { tokenOf } from "../../app/tokens.ts";
import { Choice } from "../../ui/Choice.tsx";
import { Field } from "../../ui/Field.tsx";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Facts } from "../../ui/Report.tsx";
import { ActionForm, bound, RemarkField } from "../controls.tsx";
import { STARS } from "../Reputation.tsx";
import { send, sendPaying } from "../sending.ts";
import { t } from "../texts.ts";
import { priceText } from "../wording.ts";
import { deliveryFee, shipping } from "./delivering.ts";
import { answering, opening, reviewing } from "./reviewing.ts";
import { ownRole } from "./roles.ts";

export type StepName =
  | "accept"
  | "ship"
  | "cancel"
  | "confirm"
  | "rule"
  | "appeal"
  | "dispute"
  | "refund"
  | "split"
  | "concede"
  | "review"
  | "open_review"
  | "answer";

interface Props {
  purchase: PurchaseView;
  step: StepName;
  onDone: () => void;
}

type Compose = (purchase: number) => Action | Promise<Action>;

const PAYING: readonly StepName[] = ["confirm", "concede", "refund", "split", "rule", "appeal"];

/** In the order of their buttons. */
export const FORMS: Record<StepName, (props: Props) => ComponentChildren> = {
  accept: (props) => <StepForm {...props} compose={encoders.acceptPurchase} />,
  ship: ShipForm,
  cancel: (props) => <StepForm {...props} compose={encoders.cancelPurchase} />,
  appeal: (props) => <StepForm {...props} compose={encoders.appealRuling} />,
  confirm: (props) => <StepForm {...props} compose={encoders.confirmPurchase} />,
  rule: (props) => <RefundForm {...props} encode={encoders.ruleDispute} />,
  refund: (props) => <RefundForm {...props} encode={encoders.refundPurchase} />,
  split: SplitForm,
  dispute: (props) => <StepForm {...props} compose={encoders.disputePurchase} />,
  concede: (props) => <StepForm {...props} compose={encoders.confirmPurchase} />,
  review: ReviewForm,
  open_review: (props) => <StepForm {...props} compose={opening} />,
  answer: AnswerForm,
};

function StepForm(props: Props & { compose: Compose; children?: ComponentChildren }) {
  const { purchase, step, onDone, compose, children } = props;
  const { number, total, refunded, appeal_deposit, token, state } = purchase;
  const held = priceText(BigInt(total) - BigInt(refunded), token);
  const pays = PAYING.includes(step);
  const work = async () => (pays ? sendPaying : send)([await compose(Number(number))]);
  return (
    <ActionForm
      verb={t(step === "review" ? "shop.review.send" : `shop.step.${step}`)}
      work={work}
      onDone={onDone}
    >
      <p>{t(`shop.step.${step}.about`, { held, deposit: priceText(appeal_deposit, token) })}</p>
      {step === "confirm" && state !== "shipped" && (
        <p class="warning">{t("shop.step.confirm.early")}</p>
      )}
      {step === "rule" && purchase.is_last_hearing && (
        <p class="warning">{t("shop.step.rule.final")}</p>
      )}
      {children}
      {pays && <p class="report-note">{t("shop.step.sign")}</p>}
    </ActionForm>
  );
}

interface RefundProps extends Props {
  encode: (purchase: number, refund: bigint) => Action;
  suggested?: string;
}

function RefundForm({ encode, suggested = "", ...props }: RefundProps) {
  const { total, refunded, token } = props.purchase;
  const typed = useSignal(suggested);
  const units = parseUnits(typed.value, tokenOf(token).decimals);
  const isValid = units !== null && units >= BigInt(refunded) && units <= BigInt(total);
  const range = { least: priceText(refunded, token), most: priceText(total, token) };
  const compose: Compose = (number) => {
    if (!isValid) throw new RangeError(t("shop.refund.invalid", range));
    return encode(number, units);
  };
  const facts = [
    { name: t("shop.total"), value: range.most },
    { name: t("shop.refund.earlier"), value: range.least },
    { name: t("shop.refund.rest"), value: isValid ? priceText(BigInt(total) - units, token) : "–" },
  ];
  return (
    <StepForm {...props} compose={compose}>
      <Field label={t("shop.refund")} unit={token} {...bound(typed)} />
      <Facts facts={facts} />
    </StepForm>
  );
}

function SplitForm(props: Props) {
  const { buyer, seller, token, number, ruling } = props.purchase;
  const [own, other] = ownRole(props.purchase) === "buyer" ? [buyer, seller] : [seller, buyer];
  const refund = other.offer ?? ruling;
  const suggested = refund === null ? "" : formatUnits(refund, tokenOf(token).decimals);
  const { problem, run } = useAttempt();
  const retract = () =>
    sendPaying([encoders.proposeSplit(Number(number), null)]).then(props.onDone);
  return (
    <>
      <RefundForm {...props} encode={encoders.proposeSplit} suggested={suggested} />
      {own.offer !== null && (
        <button type="button" onClick={() => run(retract)}>
          {t("shop.offer.retract")}
        </button>
      )}
      <Problem text={problem} />
    </>
  );
}

function ShipForm(props: Props) {
  const [message, goods] = [useSignal(""), useSignal<File[]>([])];
  const fee = useLoaded(() => deliveryFee(goods.value), [goods.value]);
  const compose = async () => {
    const { units } = fee.value ?? (await deliveryFee(goods.value));
    return shipping(props.purchase, message.value.trim(), goods.value, units);
  };
  return (
    <StepForm {...props} compose={compose}>
      <RemarkField label={t("shop.delivery.message")} text={message} />
      <label class="shop-field">
        <span>{t("shop.delivery.files")}</span>
        <input
          type="file"
          multiple
          onChange={(event) => (goods.value = [...(event.currentTarget.files ?? [])])}
        />
      </label>
      {props.purchase.kind === "digital" && goods.value.length === 0 && !message.value && (
        <p class="warning">{t("shop.delivery.empty")}</p>
      )}
      {goods.value.length > 0 && (
        <Loaded from={fee}>
          {({ text }) => <p class="report-note">{t("shop.delivery.fee", { sum: text })}</p>}
        </Loaded>
      )}
    </StepForm>
  );
}

function ReviewForm(props: Props) {
  const [stars, text] = [useSignal(0), useSignal("")];
  const compose = () => {
    if (!stars.value) throw new RangeError(t("shop.review.noStars"));
    return reviewing(props.purchase, stars.value, text.value.trim());
  };
  return (
    <StepForm {...props} compose={compose}>
      <Choice
        label={t("shop.review.stars")}
        options={STARS.map((value) => ({ value, label: `${value} ★` }))}
        {...bound(stars)}
      />
      <RemarkField label={t("shop.review.text")} text={text} />
    </StepForm>
  );
}

function AnswerForm(props: Props) {
  const text = useSignal("");
  return (
    <StepForm {...props} compose={(number) => answering(number, text.value.trim())}>
      <RemarkField label={t("shop.review.answer.text")} text={text} required />
    </StepForm>
  );
}
