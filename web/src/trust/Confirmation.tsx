// The forms in which the user names the network, and confirms later markets and tokens.

import type { Listed, Question } from "@outcry/protocol";
import { isAddress } from "@outcry/protocol/vault";
import { useSignal } from "@preact/signals";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { presentOwner } from "../account/owner.ts";
import { api, network } from "../app/connection.ts";
import { Field } from "../ui/Field.tsx";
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
  const { id, symbol } = listed;
  return (
    <>
      <h3>{t("kind" in listed ? "confirming.market" : "confirming.token", { symbol })}</h3>
      <dl class="facts">
        <dt>{t("confirming.number")}</dt>
        <dd>{id}</dd>
        {"kind" in listed ? (
          <>
            <dt>{t("confirming.sizeStep")}</dt>
            <dd>{`${listed.grid.sizeStep} ${listed.base.symbol}`}</dd>
            <dt>{t("confirming.priceStep")}</dt>
            <dd>{`${listed.grid.priceStep} ${listed.quote.symbol}`}</dd>
          </>
        ) : (
          <>
            <dt>{t("confirming.decimals")}</dt>
            <dd>{listed.decimals}</dd>
            <dt>{t("confirming.contract")}</dt>
            <dd>
              <code>{listed.address}</code>
            </dd>
          </>
        )}
      </dl>
    </>
  );
}
