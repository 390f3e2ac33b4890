// The download of the whole history as CSV.

import { useSignal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { Dialog } from "../ui/Dialog.tsx";
import { download } from "../ui/download.ts";
import { grouped, moment } from "../ui/format.ts";
import type { Estate } from "./estate.ts";
import { type Gathered, gather, Incomplete, type Progress, wayToChain } from "./gathering.ts";
import { t } from "./texts.ts";

export function Download({ estate }: { estate: Estate }) {
  const isOpen = useSignal(false);
  return (
    <>
      <button type="button" onClick={() => (isOpen.value = true)}>
        {t("portfolio.download")}
      </button>
      {isOpen.value && (
        <Dialog title={t("portfolio.download")} onClose={() => (isOpen.value = false)}>
          <Gathering estate={estate} />
        </Dialog>
      )}
    </>
  );
}

function Gathering({ estate }: { estate: Estate }) {
  const chain = wayToChain();
  const wantsChain = useSignal(true);
  const isIncomplete = useSignal(false);
  const allowsPartial = useSignal(false);
  const progress = useSignal<Progress>({ lines: 0, searched: 0 });
  const done = useSignal<Omit<Gathered, "file"> | null>(null);
  const { isBusy, problem, run } = useAttempt();
  const closing = useMemo(() => new AbortController(), []);
  useEffect(() => () => closing.abort(), []);
  const source = wantsChain.value ? chain : null;
  const start = async () => {
    done.value = null;
    progress.value = { lines: 0, searched: 0 };
    const { file, ...summary } = await gather(estate, source, allowsPartial.value, (news) => {
      closing.signal.throwIfAborted();
      progress.value = { ...news };
    }).catch((error) => {
      isIncomplete.value ||= error instanceof Incomplete;
      throw error;
    });
    download(`outcry-${estate.owner}.csv`, file);
    done.value = summary;
  };
  return (
    <>
      <p class="muted">{t("portfolio.download.about")}</p>
      {chain ? (
        <label class="row download-choice">
          <input
            type="checkbox"
            checked={wantsChain.value}
            disabled={isBusy}
            onChange={(event) => (wantsChain.value = event.currentTarget.checked)}
          />
          {t("portfolio.download.chain")}
        </label>
      ) : (
        <p class="warning">{t("portfolio.download.noChain")}</p>
      )}
      {isIncomplete.value && (
        <label class="row download-choice">
          <input
            type="checkbox"
            checked={allowsPartial.value}
            disabled={isBusy}
            onChange={(event) => (allowsPartial.value = event.currentTarget.checked)}
          />
          {t("portfolio.download.partial")}
        </label>
      )}
      <button type="button" class="primary" aria-disabled={isBusy} onClick={() => run(start)}>
        {t("portfolio.download.start")}
      </button>
      {isBusy && <Bar {...progress.value} hasChain={source !== null} />}
      <div role="status">{done.value && <Done {...done.value} />}</div>
      <Problem text={problem} />
    </>
  );
}

/** A node does not say how long a history is; only the search of the chain has a known end. */
function Bar({ lines, searched, hasChain }: Progress & { hasChain: boolean }) {
  const text = t("portfolio.download.busy", { lines: grouped(String(lines)) });
  return (
    <>
      <p>{text}</p>
      <progress aria-label={text} {...(hasChain && searched > 0 && { value: searched })} />
    </>
  );
}

function Done({ lines, sinceMs }: Omit<Gathered, "file">) {
  return (
    <>
      <p>{t("portfolio.download.done", { lines: grouped(String(lines)) })}</p>
      {sinceMs && (
        <p class="warning">{t("portfolio.download.pruned", { since: moment(sinceMs) })}</p>
      )}
    </>
  );
}
