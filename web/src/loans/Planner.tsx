// Lending and changing a position take the spending key, which no browser wallet gives out. So this
// shows what a deed would do, and the command that does it.

import { type Holdings, healthPercent, owedUnits } from "@outcry/protocol/cover";
import { useComputed, useSignal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { money } from "../orders/wording.ts";
import { Command } from "../trust/Command.tsx";
import { commandLine } from "../trust/shell.ts";
import { Choice } from "../ui/Choice.tsx";
import { Field } from "../ui/Field.tsx";
import { Card, Facts, type Figure } from "../ui/Report.tsx";
import { sight } from "./own.ts";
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
  const { words, problem, after, obstacle } = planOf(wish, terms);
  const [token, most] = [tokenOf(wish, terms), mostOf(wish, terms)];
  const facts = [
    ...(most === null ? [] : [{ name: t("loans.plan.most"), value: exactly(most, token) }]),
    ...(after ? factsAfter(after, terms) : []),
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
      {words && <Command text={commandLine(network.id, [...words, "--node", api.node])} />}
      <p class="report-note">
        {t(`loans.deed.${wish.deed}.about`)} {t("loans.plan.about")}
      </p>
    </Card>
  );
}

function factsAfter(after: Holdings, { quote, lent }: Terms): Figure[] {
  const health = healthPercent(after, quote);
  return [
    { name: t("loans.plan.debt"), value: money(owedUnits(after.debt, quote.index), lent) },
    { name: t("loans.plan.health"), value: healthText(health), tone: healthTone(health) },
  ];
}
