// The lines above every view while a swap of the account is not finished.

import type { Terms } from "@outcry/protocol/crosschain";
import { type PendingLock, turnAt } from "@outcry/protocol/locks";
import { chosenChain, dialog, wallet } from "../account/session.ts";
import { span } from "../ui/format.ts";
import { Written } from "../ui/Written.tsx";
import { t } from "./texts.ts";
import { account, locks, requests } from "./watching.ts";
import { chainOf, titleOf } from "./wording.ts";
import "./crosschain.css";

export function Warning() {
  if (locks.value.length + requests.value.length === 0) return null;
  return (
    <section class="swap-warning" aria-label={t("crosschain.warning")} aria-live="polite">
      {locks.value.map((one) => (
        <Line key={one.lock.id} terms={one.lock.terms} text={deadlineOf(one)} />
      ))}
      {requests.value.map(({ id, terms }) => (
        <Line key={id} terms={terms} text={t("crosschain.warning.requested")} />
      ))}
    </section>
  );
}

function Line({ terms, text }: { terms: Terms; text: string }) {
  const chain = terms.trader === account.value ? chainOf(terms) : undefined;
  const show = () => {
    chosenChain.value = chain ?? null;
    dialog.value = terms.direction === "deposit" ? "deposit" : "withdraw";
  };
  return (
    <p>
      <span>
        <strong class="warning">
          <Written text={`${titleOf(terms)}.`} />
        </strong>{" "}
        {text} {!chain && t("crosschain.warning.command")}
      </span>
      {chain && (
        <button type="button" onClick={show}>
          {t(wallet.value ? "crosschain.show" : "account.connect")}
        </button>
      )}
    </p>
  );
}

/** No share is sent in the last quarter of a turn, so that does not count as time left. */
function deadlineOf({ lock, clockMs }: PendingLock): string {
  if (lock.status !== "open") return t("crosschain.warning.unswept");
  const { side, endsMs, lengthMs } = turnAt(lock, clockMs);
  if (endsMs === Infinity) return t("crosschain.warning.last");
  const isPayer = (lock.terms.direction === "deposit") === (lock.terms.trader === account.value);
  const leftMs = endsMs - clockMs;
  if (isPayer !== (side === "payer")) return t("crosschain.warning.theirs", { time: span(leftMs) });
  return t("crosschain.warning.yours", { time: span(Math.max(0, leftMs - lengthMs / 4)) });
}
