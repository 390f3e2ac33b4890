// The dialogs that move money out of a place. They open above any form, which keeps its input.

import { signal } from "@preact/signals";
import { address } from "../account/session.ts";
import { t } from "../app/texts.ts";
import { MarginDialog } from "../orders/margin/dialogs.ts";
import { margins } from "../orders/margin/margins.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { lazy } from "../ui/lazy.tsx";
import type { Place } from "./availability.ts";

const LedgerMove = lazy(async () => (await import("../proven/LedgerMove.tsx")).LedgerMove);

const wanted = signal<{ from: Place; token: number } | null>(null);

export function askToMove(from: Place, token: number): void {
  wanted.value = { from, token };
}

function close(): void {
  wanted.value = null;
}

address.subscribe(close);

export function MoveDialogs() {
  if (!wanted.value) return null;
  const { from, token } = wanted.value;
  if (typeof from === "string") {
    return (
      <Dialog title={t("available.move.title")} onClose={close}>
        <LedgerMove from={from} token={token} />
      </Dialog>
    );
  }
  const margin = margins.value.find((one) => one.address === from.address);
  return margin ? <MarginDialog margin={margin} firstWay="remove" onClose={close} /> : null;
}
