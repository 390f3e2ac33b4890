// The forms in which the user names the network, and confirms later markets and tokens.

import type { Listed, Question, TermSheet } from "@outcry/protocol";
import { isAddress } from "@outcry/protocol/vault";
import { useSignal } from "@preact/signals";
import { Fragment } from "preact";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { presentOwner } from "../account/owner.ts";
import { api, network } from "../app/connection.ts";
import { Field } from "../ui/Field.tsx";
import { Written } from "../ui/Written.tsx";
import { t } from "./texts.ts";

interface Props {
  question: Question;
  onDone: () => void;
}

export function Confirmation({ question, onDone }: Props) {
  if (typeof question === "string") return <Naming question={question} onDone={onDone} />;
  const confirm = () => {
    for (const listed of question) network.pins.confirm(listed);
    onDone();
  };
  return (
    <>
      <p>{t("confirming.terms")}</p>
      {question.map((listed) => (
        <Terms key={listed.symbol} listed={listed} />
      ))}
      <button type="button" class="primary" onClick={confirm}>
        {t("confirming.terms.send")}
      </button>
    </>
  );
}

/** It does not show the node's answer, which the user could copy without learning anything. */
function Naming({ question, onDone }: Props) {
  const text = useSignal("");
  const { isBusy, problem, run } = useAttempt();
  const wanted = question === "id" ? "id" : "idOrVault";
  const submit = (event: Event) => {
    event.preventDefault();
    const named = text.value.trim();
    void run(async () => {
      if (wanted === "id" || !isAddress(named)) network.pins.name(named);
      else await presentOwner().vault.nameNetwork(api, named);
      onDone();
    });
  };
  return (
    <form class="stack" onSubmit={submit}>
      <p>{t(network.pins.isOtherNetwork ? "confirming.network.other" : "confirming.network")}</p>
      <Field
        label={t(`confirming.network.${wanted}`)}
        inputMode="text"
        value={text.value}
        onValue={(typed) => (text.value = typed)}
      />
      <Problem text={problem} />
      <button type="submit" class="primary" disabled={isBusy || !text.value.trim()}>
        {t("confirming.network.send")}
      </button>
    </form>
  );
}

function Terms({ listed }: { listed: Listed }) {
  const { title, figures } = sheetOf(listed);
  return (
    <>
      <h3>{title}</h3>
      <dl class="facts term-sheet">
        {Object.entries(figures).map(([name, value]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>
              <Written text={value} />
            </dd>
          </Fragment>
        ))}
      </dl>
    </>
  );
}

function sheetOf(listed: Listed): Pick<TermSheet, "title" | "figures"> {
  if ("figures" in listed) return listed;
  const { id, symbol } = listed;
  const number = { [t("confirming.number")]: `${id}` };
  if ("kind" in listed) {
    const steps = {
      [t("confirming.sizeStep")]: `${listed.grid.sizeStep} ${listed.base.symbol}`,
      [t("confirming.priceStep")]: `${listed.grid.priceStep} ${listed.quote.symbol}`,
    };
    return { title: t("confirming.market", { symbol }), figures: { ...number, ...steps } };
  }
  const contract = {
    [t("confirming.decimals")]: `${listed.decimals}`,
    [t("confirming.contract")]: listed.address,
  };
  return { title: t("confirming.token", { symbol }), figures: { ...number, ...contract } };
}
