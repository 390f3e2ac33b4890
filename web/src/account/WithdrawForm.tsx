// Moving free tokens from the exchange to the owner's own address on the chain.

import { parseUnits, type Token, type WithdrawalWait } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { t } from "../app/texts.ts";
import { drawnUnits, spendableUnits } from "../orders/margin/backing.ts";
import { crossMargin } from "../orders/margin/margins.ts";
import { NearerLiquidation, useHaltText } from "../orders/margin/removal.tsx";
import { money } from "../orders/wording.ts";
import { Address } from "../ui/Address.tsx";
import { amount, span } from "../ui/format.ts";
import { useLoaded } from "../ui/loading.tsx";
import { Problem, useAttempt } from "./attempt.tsx";
import { lacksKey } from "./key.ts";
import { ExpectedTime, MoneyForm, presentToken } from "./MoneyForm.tsx";
import { enableTrading, presentOwner } from "./owner.ts";
import { isContract } from "./session.ts";
import {
  adoptUnpaid,
  delayed,
  expectedOfWithdrawal,
  termsOf,
  waitOf,
  withdraw,
} from "./withdrawals.ts";

const REFRESH_MS = 15_000;

export function WithdrawForm() {
  const text = useSignal("");
  const { account, vault } = presentOwner();
  const token = presentToken();
  const free = spendableUnits(token.id);
  const units = parseUnits(text.value, token.decimals) ?? 0n;
  const drawn = drawnUnits(token.id, units);
  const margin = crossMargin.value;
  const halt = useHaltText(margin?.token === token.id ? margin : undefined);
  const terms = termsOf(token.id, units || free);
  const asked = units > free ? 0n : units;
  const wait = useLoaded(() => waitOf(account, token.id, asked), [token, asked], {
    everyMs: REFRESH_MS,
  }).value;
  const delay = asked ? wait : undefined;
  const usual = useLoaded(
    () => expectedOfWithdrawal(vault, token.id, terms),
    [token, terms.fee, terms.isSent, isContract.value],
  ).value;
  const instantUnits = BigInt(wait?.window?.instant_units ?? 0);
  useLoaded(() => adoptUnpaid(account, vault), []); // if it fails, they are found the next time
  const facts = (
    <>
      <dt>{t("account.withdrawal.to")}</dt>
      <dd>
        <Address hex={account} />
      </dd>
      <dt>{t("account.withdrawal.fee")}</dt>
      <dd>{`${amount(terms.isSent ? terms.fee : 0n, token.decimals)} ${token.symbol}`}</dd>
      {drawn > 0n && (
        <>
          <dt>{t("orders.figure.drawn")}</dt>
          <dd>{`${amount(drawn, token.decimals)} ${token.symbol}`}</dd>
        </>
      )}
      {instantUnits > 0n && (
        <>
          <dt>{t("account.withdrawal.instant")}</dt>
          <dd>{money(instantUnits, token)}</dd>
        </>
      )}
      <ExpectedTime expectedMs={usual && delayed(usual, delay)} />
    </>
  );
  return (
    <MoneyForm
      kind="withdrawal"
      text={text}
      available={free}
      restriction={halt}
      send={withdraw}
      facts={facts}
    >
      {margin && <NearerLiquidation margin={margin} units={drawn} />}
      <KeyForMargin token={token} />
      {delay && <Delays wait={delay} />}
      {isContract.value && <p class="muted">{t("account.withdrawal.isRequested")}</p>}
      {!isContract.value && terms.isSent && <p class="muted">{t("account.withdrawal.isSent")}</p>}
      {!terms.isSent && <p class="muted">{t("account.withdrawal.isClaimed")}</p>}
    </MoneyForm>
  );
}

/** The reasons for which a withdrawal would wait. */
function Delays({ wait }: { wait: WithdrawalWait }) {
  const [heldMs, windowMs] = [
    Math.max(wait.limit_wait_ms, wait.rollup_wait_ms),
    wait.window_wait_ms,
  ];
  const reason = wait.window?.alarm_until_ms
    ? "account.withdrawal.alarm"
    : "account.withdrawal.window";
  return (
    <>
      {!!heldMs && <p class="warning">{t("account.withdrawal.waits", { time: span(heldMs) })}</p>}
      {!!windowMs && <p class="warning">{t(reason, { time: span(windowMs) })}</p>}
    </>
  );
}

/** Offers a trading key to an owner who has none, and needs one to take money out of the margin. */
function KeyForMargin({ token }: { token: Token }) {
  const { isBusy, problem, run } = useAttempt();
  const margin = crossMargin.value;
  const units = margin?.token === token.id ? BigInt(margin.withdrawable) : 0n;
  if (!lacksKey.value || units <= 0n) return null;
  return (
    <>
      <p class="warning">{t("account.withdrawal.needsKey", { sum: money(units, token) })}</p>
      <Problem text={problem} />
      <button type="button" disabled={isBusy} onClick={() => run(enableTrading)}>
        {t(isBusy ? "account.inWallet" : "account.step.key")}
      </button>
    </>
  );
}
