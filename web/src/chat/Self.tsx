// The user's own part of the chat: a name, whether typing is seen, and who is muted.

import { Refused, takeName } from "@outcry/protocol";
import { useState } from "preact/hooks";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { askToConnect, name, trader } from "../account/session.ts";
import { t } from "../app/texts.ts";
import { Field } from "../ui/Field.tsx";
import { askName, called, muted, NAME, toggleMuted } from "./people.ts";
import { explainChat } from "./refusals.ts";
import { isQuiet } from "./speaking.ts";

export function Self() {
  return (
    <>
      {trader.value ? (
        <Naming />
      ) : (
        <button type="button" onClick={askToConnect}>
          {t("chat.name.connect")}
        </button>
      )}
      <label class="chat-check">
        <input
          type="checkbox"
          checked={!isQuiet.value}
          onChange={(event) => (isQuiet.value = !event.currentTarget.checked)}
        />
        {t("chat.quiet")}
      </label>
      {muted.value.length > 0 && <h3>{t("chat.muted")}</h3>}
      {muted.value.map((account) => (
        <div key={account} class="chat-inline">
          <span title={account}>{called(account)}</span>
          <button
            type="button"
            aria-label={t("chat.unmute.who", { who: called(account) })}
            onClick={() => toggleMuted(account)}
          >
            {t("chat.unmute")}
          </button>
        </div>
      ))}
    </>
  );
}

function Naming() {
  const [typed, setTyped] = useState("");
  const [isTried, setTried] = useState(false);
  const { isBusy, problem, run } = useAttempt();
  const wanted = typed.trim().replace(/^@/, "").toLowerCase();
  const submit = (event: Event) => {
    event.preventDefault();
    setTried(true);
    if (NAME.test(wanted) && wanted !== name.value) void run(() => rename(wanted));
  };
  return (
    <form class="stack" onSubmit={submit}>
      <p role="status">
        {name.value ? t("chat.name.taken", { name: name.value }) : t("chat.name.gone")}
      </p>
      <div class="chat-inline">
        <Field
          label={t("chat.name")}
          inputMode="text"
          value={typed}
          onValue={setTyped}
          problem={isTried && !NAME.test(wanted) && t("chat.name.rule")}
        />
        <button type="submit" class="primary" aria-busy={isBusy}>
          {t(isBusy ? "chat.name.taking" : "chat.name.take")}
        </button>
      </div>
      <Problem text={problem} />
      <p class="muted">{t("chat.name.about")}</p>
      {name.value && (
        <button type="button" onClick={() => run(() => rename(""))}>
          {t("chat.name.giveUp", { name: name.value })}
        </button>
      )}
    </form>
  );
}

export async function rename(wanted: string): Promise<void> {
  const signer = trader.peek();
  if (!signer) return askToConnect();
  try {
    const { envelope } = await signer.submit([takeName(wanted)]);
    const { code, rejections } = await signer.outcome(envelope);
    const refusal = code || rejections[0]?.[1];
    if (refusal) throw new Refused(refusal, t("chat.name.refused", { code: refusal }), "");
  } catch (error) {
    throw error instanceof Refused ? new Error(explainChat(error)) : error;
  }
  askName(signer.account);
}
