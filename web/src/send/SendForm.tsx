// The recipient, the token and the amount of a payment, and their review.

import { parseUnits } from "@outcry/protocol";
import { provenAccount } from "@outcry/protocol/accounts";
import { useSignal } from "@preact/signals";
import { type Attempt, Problem, useAttempt } from "../account/attempt.tsx";
import { AmountField, mistakeIn, presentToken } from "../account/MoneyForm.tsx";
import { accountNamed } from "../account/names.ts";
import { presentOwner } from "../account/owner.ts";
import { Successor } from "../account/Successor.tsx";
import { address, chosenToken } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { tokenOf } from "../app/tokens.ts";
import { drawnUnits, spendableUnits } from "../orders/margin/backing.ts";
import { crossMargin } from "../orders/margin/margins.ts";
import { NearerLiquidation } from "../orders/margin/removal.tsx";
import { money } from "../orders/wording.ts";
import { Choice } from "../ui/Choice.tsx";
import { Field } from "../ui/Field.tsx";
import { makePayment, type Terms } from "./payment.ts";
import { Summary } from "./Summary.tsx";
import { t } from "./texts.ts";

export function SendForm({ sending }: { sending: Attempt }) {
  const [who, text] = [useSignal(""), useSignal("")];
  const reviewed = useSignal<Terms | null>(null);
  const { isBusy, problem, run } = useAttempt();
  if (reviewed.value) {
    return (
      <Review terms={reviewed.value} sending={sending} onBack={() => (reviewed.value = null)} />
    );
  }
  const token = presentToken();
  const units = parseUnits(text.value, token.decimals);
  const field = { kind: "payment", text, available: spendableUnits(token.id) } as const;
  const mistake = mistakeIn(field, token, units);
  const isComplete = Boolean(units && !mistake && who.value.trim());
  const review = (event: Event) => {
    event.preventDefault();
    if (!isComplete) return;
    void run(async () => {
      reviewed.value = { token: token.id, units: `${units}`, ...(await recipient(who.value)) };
    });
  };
  return (
    <form class="stack" onSubmit={review}>
      <p class="muted">{t("send.about")}</p>
      <Field
        label={t("send.to")}
        value={who.value}
        onValue={(typed) => (who.value = typed)}
        placeholder={t("account.watch.who")}
        inputMode="text"
      />
      <Choice
        label={t("account.token")}
        options={network.tokens.map(({ id, symbol }) => ({ value: id, label: symbol }))}
        value={token.id}
        onValue={(id) => (chosenToken.value = id)}
      />
      <AmountField {...field} token={token} mistake={mistake} />
      <Problem text={problem} />
      <button type="submit" class="primary" disabled={isBusy || !isComplete}>
        {t("send.review")}
      </button>
    </form>
  );
}

function Review({
  terms,
  sending,
  onBack,
}: {
  terms: Terms;
  sending: Attempt;
  onBack: () => void;
}) {
  const { isBusy, problem, run } = sending;
  const [token, units] = [tokenOf(terms.token), BigInt(terms.units)];
  const drawn = drawnUnits(token.id, units);
  const isShort = !isBusy && units > spendableUnits(token.id);
  const before = terms.name && network.pins.paidAs(terms.name);
  const hasMoved = Boolean(before) && before !== terms.to;
  const isMeant = useSignal(false);
  const isHeld = isBusy || isShort || (hasMoved && !isMeant.value);
  const confirm = () => run(() => makePayment(presentOwner(), terms));
  return (
    <Successor>
      <Summary terms={terms} />
      {drawn > 0n && <p>{t("send.drawn", { sum: money(drawn, token) })}</p>}
      {crossMargin.value && <NearerLiquidation margin={crossMargin.value} units={drawn} />}
      {hasMoved && (
        <label class="check warning">
          <input
            type="checkbox"
            checked={isMeant.value}
            onChange={() => (isMeant.value = !isMeant.value)}
          />
          {t("send.moved", { name: terms.name, before })}
        </label>
      )}
      <p class="warning">{t("send.final")}</p>
      <p class="muted">{t("send.signature")}</p>
      <Problem text={isShort ? t("send.short") : problem} />
      <button type="button" class="primary" disabled={isHeld} onClick={confirm}>
        {t(isBusy ? "account.inWallet" : "send.confirm")}
      </button>
      <button type="button" disabled={isBusy} onClick={onBack}>
        {t("send.back")}
      </button>
    </Successor>
  );
}

/** Throws unless the text names another account that can be paid. */
async function recipient(typed: string): Promise<Pick<Terms, "to" | "name">> {
  const to = (await accountNamed(typed.trim())).toLowerCase();
  if (to === address.peek()) throw new Error(t("send.self"));
  const found = await provenAccount(api, network, to);
  if (!found) throw new Error(t("send.noAccount"));
  return { to, name: found.name };
}
