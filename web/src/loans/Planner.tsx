// Shows what a loan operation would do. The private wallet carries it out, or else a command.

import { type Holdings, healthPercent, owedUnits } from "@outcry/protocol/cover";
import { useComputed, useSignal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { money } from "../orders/wording.ts";
import { Command } from "../trust/Command.tsx";
import { commandLine } from "../trust/shell.ts";
import { Choice } from "../ui/Choice.tsx";
import { Dialog } from "../ui/Dialog.tsx";
import { Field } from "../ui/Field.tsx";
import { lazy } from "../ui/lazy.tsx";
import { Card, Facts, type Figure } from "../ui/Report.tsx";
import { isWalletOpen, sight } from "./own.ts";
import {
  COMMANDS,
  changesPosition,
  type Deed,
  mostOf,
  movesPledge,
  planOf,
  surchargeOf,
  tokenOf,
} from "./plan.ts";
import { exactly, healthText, healthTone, type Terms } from "./terms.ts";
import { t } from "./texts.ts";

const DEEDS = Object.keys(COMMANDS) as Deed[];
const LoanForm = lazy(async () => (await import("../notes/PrivatePage.tsx")).LoanForm);
const Unlocking = lazy(async () => (await import("../notes/PrivatePage.tsx")).Unlocking);

export function Planner({ terms }: { terms: Terms }) {
  const [operation, slot, number, text] = [
    useSignal<Deed>("lend"),
    useSignal(0),
    useSignal(1),
    useSignal(""),
  ];
  const positions = useComputed(() => sight.value.positions).value;
  const position = positions?.[number.value - 1] ?? positions?.[0] ?? null;
  const wish = { deed: operation.value, slot: slot.value, amount: text.value, position };
  const plan = planOf(wish, terms);
  const { words, problem, after, obstacle } = plan;
  const outcome = after ? factsAfter(after, terms) : [];
  const [token, most] = [tokenOf(wish, terms), mostOf(wish, terms)];
  const facts = [
    ...(most === null ? [] : [{ name: t("loans.plan.most"), value: exactly(most, token) }]),
    ...outcome,
  ];
  const surcharge = surchargeOf(wish, terms);
  const isChange = changesPosition(wish.deed);
  return (
    <Card title={t("loans.plan")}>
      <div class="loans-selects">
        <select
          aria-label={t("loans.plan.deed")}
          value={wish.deed}
          onChange={({ currentTarget }) => (operation.value = currentTarget.value as Deed)}
        >
          {DEEDS.map((one) => (
            <option key={one} value={one}>
              {t(`loans.deed.${one}`)}
            </option>
          ))}
        </select>
        {isChange && positions && positions.length > 1 && (
          <select
            aria-label={t("loans.plan.position")}
            value={position?.number}
            onChange={({ currentTarget }) => (number.value = Number(currentTarget.value))}
          >
            {positions.map(({ number }) => (
              <option key={number} value={number}>
                {t("loans.position", { number })}
              </option>
            ))}
          </select>
        )}
      </div>
      {movesPledge(wish.deed) && (
        <Choice
          label={t("loans.token")}
          options={terms.pledged.map(({ symbol }, value) => ({ value, label: symbol }))}
          value={slot.value}
          onValue={(value) => (slot.value = value)}
        />
      )}
      {wish.deed !== "open" && (
        <Field
          label={t("loans.amount")}
          unit={token.symbol}
          inputMode={wish.deed === "borrow" ? "decimal" : "text"}
          placeholder={wish.deed === "borrow" ? "" : t("loans.amount.orAll")}
          value={text.value}
          problem={problem}
          onValue={(typed) => (text.value = typed)}
        />
      )}
      {facts.length > 0 && <Facts facts={facts} />}
      {surcharge > 0n && (
        <p class="warning">{t("loans.plan.surcharge", { sum: exactly(surcharge, token) })}</p>
      )}
      {isChange && !position && (
        <p class="muted">{t(positions ? "loans.plan.noPosition" : "loans.plan.noKey")}</p>
      )}
      {obstacle && (
        <p class="warning" role="alert">
          {obstacle}
        </p>
      )}
      <p class="report-note">{t(`loans.deed.${wish.deed}.about`)}</p>
      {isWalletOpen.value ? (
        <LoanForm {...{ wish, plan, terms, outcome }} onSent={() => (text.value = "")} />
      ) : (
        <WithoutWallet words={words} />
      )}
    </Card>
  );
}

function WithoutWallet({ words }: { words: string[] | undefined }) {
  const isAsked = useSignal(false);
  return (
    <>
      <button type="button" class="primary" onClick={() => (isAsked.value = true)}>
        {t("loans.plan.unlock")}
      </button>
      {isAsked.value && (
        <Dialog title={t("loans.plan.unlock")} onClose={() => (isAsked.value = false)}>
          <Unlocking />
        </Dialog>
      )}
      {words && <p class="report-note">{t("loans.plan.about")}</p>}
      {words && <Command text={commandLine(network.id, [...words, "--node", api.node])} />}
    </>
  );
}

function factsAfter(after: Holdings, { quote, lent }: Terms): Figure[] {
  const health = healthPercent(after, quote);
  return [
    { name: t("loans.plan.debt"), value: money(owedUnits(after.debt, quote.index), lent) },
    { name: t("loans.plan.health"), value: healthText(health), tone: healthTone(health) },
  ];
}
