// The line above every view while accepted proposals wait for the end of their notice.

import { queries } from "@outcry/protocol";
import { signal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { pendingProposals } from "../app/parameters.ts";
import { linkTo } from "../app/route.ts";
import { useLoaded } from "../ui/loading.tsx";
import { Written } from "../ui/Written.tsx";
import { t } from "./texts.ts";
import { pendingText } from "./wording.ts";
import "./proposals.css";

const REFRESH = { everyMs: 60_000 };

/** The numbers of the proposals that the line had when it was closed. */
const dismissed = signal<unknown[]>([]);

export function Pending() {
  const list = useLoaded(
    () => queries.governance.proposals(api),
    [pendingProposals.value],
    REFRESH,
  );
  const pending = list.value?.proposals.filter(({ state }) => state === "scheduled") ?? [];
  const numbers = pending.map(({ number }) => number);
  if (numbers.every((number) => dismissed.value.includes(number))) return null;
  return (
    <aside class="pending-changes" aria-label={t("proposals.pending")}>
      <p>
        <Written text={pendingText(pending, network.tokens)} />{" "}
        <a href={linkTo("proposals")}>{t("proposals.pending.details")}</a>
      </p>
      <button
        type="button"
        class="quiet"
        aria-label={t("ui.close")}
        onClick={() => (dismissed.value = numbers)}
      >
        ×
      </button>
    </aside>
  );
}
