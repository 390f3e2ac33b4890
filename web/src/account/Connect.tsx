// The way from a visitor to a trader: a wallet, the first deposit, one signature. The deposit comes
// before the signature, because the exchange takes keys only for accounts that it knows.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { t } from "../app/texts.ts";
import { Field } from "../ui/Field.tsx";
import { Steps } from "../ui/Steps.tsx";
import { Written } from "../ui/Written.tsx";
import { Problem, useAttempt } from "./attempt.tsx";
import { Preparation } from "./builtin/Preparation.tsx";
import { builtIn, isBuiltIn } from "./builtin/wallet.ts";
import { ChainChoice } from "./ChainChoice.tsx";
import { connect, watch } from "./connecting.ts";
import { expiresMs, KEY_DAYS, lacksKey } from "./key.ts";
import { accountNamed } from "./names.ts";
import { enableTrading } from "./owner.ts";
import { Successor } from "./Successor.tsx";
import { address, closeDialog, isOpened, trader, wallet } from "./session.ts";
import { discover, type Offered, offered } from "./wallets.ts";

const STEPS = ["wallet", "deposit", "key"] as const;

export function Connect() {
  // Whoever has just chosen a wallet expects its next pop-up; after a deposit nobody does.
  const isEager = useSignal(false);
  const at = !wallet.value ? 0 : isOpened.value ? 2 : 1;
  useEffect(() => {
    if (isOpened.value === false && wallet.value) isEager.value = false;
    if (trader.value) closeDialog();
  }, [isOpened.value, wallet.value, trader.value]);
  const steps = STEPS.map((step, index) => ({
    title: t(`account.step.${step}`),
    state: index < at ? ("done" as const) : index > at ? ("later" as const) : ("now" as const),
  }));
  return (
    <>
      <div class="onboarding">
        <Steps label={t("account.steps")} steps={steps} />
      </div>
      {at === 0 && <Wallets onChosen={() => (isEager.value = true)} />}
      {at === 0 && <Watch />}
      {isBuiltIn.value && <Preparation />}
      {!isBuiltIn.value && at === 1 && <FirstDeposit key={address.value} />}
      {!isBuiltIn.value && lacksKey.value && <Enable isEager={isEager.peek()} />}
    </>
  );
}

function Wallets({ onChosen }: { onChosen: () => void }) {
  const { isBusy, problem, run } = useAttempt();
  useEffect(discover, []);
  const choose = (one: Offered) => {
    onChosen();
    void run(() => connect(one));
  };
  const own = builtIn.value;
  if (!own && offered.value.length === 0) return <p class="empty">{t("account.connect.none")}</p>;
  return (
    <>
      {own && (
        <>
          <button
            type="button"
            class="wallet primary"
            disabled={isBusy}
            onClick={() => choose(own)}
          >
            {own.name}
          </button>
          <p class="muted">{t("account.builtIn.about")}</p>
        </>
      )}
      {offered.value.map((one) => (
        <button
          key={one.id}
          type="button"
          class="wallet"
          disabled={isBusy}
          onClick={() => choose(one)}
        >
          {one.icon && <img src={one.icon} alt="" width="24" height="24" />}
          <Written text={one.name || t("account.connect.unnamed")} />
        </button>
      ))}
      {isBusy && <p role="status">{t("account.inWallet")}</p>}
      <Problem text={problem} />
    </>
  );
}

function Watch() {
  const text = useSignal("");
  const { isBusy, problem, run } = useAttempt();
  const submit = (event: Event) => {
    event.preventDefault();
    void run(async () => {
      watch(await accountNamed(text.value.trim()));
      closeDialog();
    });
  };
  return (
    <form class="stack watch" onSubmit={submit}>
      <p class="muted">{t("account.watch.about")}</p>
      <Field
        label={t("account.watch.who")}
        inputMode="text"
        value={text.value}
        onValue={(typed) => (text.value = typed)}
        problem={problem && <Written text={problem} />}
      />
      <button type="submit" disabled={isBusy || !text.value.trim()}>
        {t("account.watch")}
      </button>
    </form>
  );
}

function FirstDeposit() {
  if (isOpened.value === null) return <p class="empty">{t("ui.loading")}</p>;
  return (
    <Successor>
      <p>{t("account.connect.firstDeposit")}</p>
      <ChainChoice kind="deposit" />
    </Successor>
  );
}

function Enable({ isEager }: { isEager: boolean }) {
  const { isBusy, problem, run } = useAttempt();
  const enable = () => void run(enableTrading);
  useEffect(() => {
    if (isEager) enable();
  }, []);
  return (
    <Successor>
      {expiresMs.value !== null && <p class="warning">{t("account.key.expired")}</p>}
      <p>{t("account.key.about", { days: KEY_DAYS })}</p>
      <Problem text={problem} />
      <button type="button" class="primary" disabled={isBusy} onClick={enable}>
        {t(isBusy ? "account.inWallet" : "account.step.key")}
      </button>
    </Successor>
  );
}
