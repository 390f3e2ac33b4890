// Delegating to one validator or unbonding from it, with the terms to read before signing.

import {
  addressBytes,
  type DelegationView,
  encoders,
  formatUnits,
  parseUnits,
  type ValidatorStakeView,
} from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { Successor } from "../account/Successor.tsx";
import { address, askToConnect, isContract, wallet } from "../account/session.ts";
import { notify } from "../app/notices.ts";
import { Available } from "../available/Available.tsx";
import { freeUnits } from "../orders/margin/backing.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { Field } from "../ui/Field.tsx";
import { percent, shortened, span } from "../ui/format.ts";
import { Loaded, type Loading } from "../ui/loading.tsx";
import { Facts } from "../ui/Report.tsx";
import { tamed } from "../ui/Written.tsx";
import { send } from "./sending.ts";
import { type Change, mistakeIn, sumText, type Terms } from "./terms.ts";
import { t } from "./texts.ts";
import { Warnings } from "./ValidatorName.tsx";

const ALL = 0n; // for `unbond`; unlike the amount, it stays right after a slash

export interface Intent {
  change: Change;
  validator: ValidatorStakeView;
}

interface Props {
  intent: Intent;
  terms: Terms;
  onClose: () => void;
}

export function StakeButton({ onChoose, ...intent }: Intent & { onChoose: (it: Intent) => void }) {
  const choose = () => (wallet.value ? onChoose(intent) : askToConnect());
  return (
    <button type="button" aria-label={titleOf(intent)} onClick={choose}>
      {t(`staking.${intent.change}`)}
    </button>
  );
}

export function StakeDialog({ own, ...props }: Props & { own: Loading<DelegationView[]> }) {
  const { operator } = props.intent.validator;
  const unitsIn = (all: DelegationView[]) =>
    BigInt(all.find(({ validator }) => validator?.operator === operator)?.units ?? 0);
  return (
    <Dialog title={titleOf(props.intent)} onClose={props.onClose}>
      {isContract.value || operator === address.value ? (
        <p>{t(isContract.value ? "staking.contract" : "staking.ownValidator")}</p>
      ) : (
        <Loaded from={own}>{(all) => <StakeForm {...props} delegated={unitsIn(all)} />}</Loaded>
      )}
    </Dialog>
  );
}

function titleOf({ change, validator }: Intent): string {
  return t(`staking.${change}.title`, { name: tamed(validator.name) });
}

function StakeForm({ intent, terms, delegated, onClose }: Props & { delegated: bigint }) {
  const [{ change, validator }, { token }] = [intent, terms];
  const [text, isUnconfirmed] = [useSignal(""), useSignal(false)];
  const { isBusy, problem, run } = useAttempt();
  const units = parseUnits(text.value, token.decimals);
  const mistake = mistakeIn(change, units, { free: freeUnits(token.id), delegated }, terms);
  const enter = (typed: string) => (text.value = typed);
  const submit = (event: Event) => {
    event.preventDefault();
    if (!units || mistake) return;
    void run(async () => {
      const asked = change === "unbond" && units === delegated ? ALL : units;
      const action = encoders[change](addressBytes(validator.operator), asked);
      const outcome = await send(action, change === "delegate" ? [token, units] : undefined);
      isUnconfirmed.value = outcome === "unconfirmed";
      if (isUnconfirmed.value) return notify(t("staking.unconfirmed"), "error");
      notify(t(`staking.${change}.done`, { sum: sumText(units, token), name: validator.name }));
      onClose();
    });
  };
  if (isUnconfirmed.value) return <Successor>{t("staking.unconfirmed")}</Successor>;
  return (
    <form class="stack" onSubmit={submit}>
      <Field
        label={t("account.amount")}
        value={text.value}
        onValue={enter}
        unit={token.symbol}
        problem={text.value.trim() && !isBusy ? mistake : ""}
        placeholder="0"
        disabled={isBusy}
      />
      {change === "delegate" ? (
        <Available token={token} onMost={enter} />
      ) : (
        <div class="row spread">
          <span class="muted">{t("staking.unbond.most", { sum: sumText(delegated, token) })}</span>
          <button type="button" onClick={() => enter(formatUnits(delegated, token.decimals))}>
            {t("account.max")}
          </button>
        </div>
      )}
      {change === "delegate" && <Offer validator={validator} terms={terms} />}
      <p class="warning">{t(`staking.${change}.wait`, { time: span(terms.unbondingMs) })}</p>
      <p class="muted">{t("staking.signature")}</p>
      <Problem text={problem} />
      <button type="submit" class="primary" disabled={isBusy || Boolean(mistake)}>
        {t(isBusy ? "account.inWallet" : `staking.${change}`)}
      </button>
    </form>
  );
}

/** What a delegator gets from a validator, and what it risks. */
function Offer({ validator, terms }: { validator: ValidatorStakeView; terms: Terms }) {
  const choices = validator.ballot.map(({ name, operator }) => tamed(name) || shortened(operator));
  const facts = [
    { name: t("staking.operator"), value: <code>{validator.operator}</code> },
    { name: t("staking.ownStake"), value: sumText(validator.stake, terms.token) },
    { name: t("staking.commission"), value: percent(Number(validator.commission_ppm)) },
    { name: t("staking.yield"), value: percent(Number(validator.yield_ppm)) },
    { name: t("staking.ballot"), value: choices.join(", ") },
  ];
  return (
    <>
      <Facts facts={facts} />
      <Warnings validator={validator} />
      <p>{t("staking.delegate.about")}</p>
      <p class="warning">{t("staking.delegate.risk")}</p>
    </>
  );
}
