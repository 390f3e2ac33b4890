// The button that opens the dialog, whose code is fetched only then.

import { useSignal } from "@preact/signals";
import { address, wallet } from "../account/session.ts";
import { t } from "../portfolio/texts.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { lazy } from "../ui/lazy.tsx";
import { unfinishedLeaving } from "./unfinished.ts";

const Leaving = lazy(async () => (await import("./Leaving.tsx")).Leaving);

export function LeaveButton() {
  const account = wallet.value && address.value;
  return account ? <OwnersButton key={account} account={account} /> : null;
}

/** The dialog opens by itself for a withdrawal that has not ended. */
function OwnersButton({ account }: { account: string }) {
  const isOpen = useSignal(unfinishedLeaving(account).peek() !== null);
  return (
    <>
      <button type="button" onClick={() => (isOpen.value = true)}>
        {t("portfolio.leave")}
      </button>
      {isOpen.value && (
        <Dialog title={t("portfolio.leave")} onClose={() => (isOpen.value = false)}>
          <Leaving />
        </Dialog>
      )}
    </>
  );
}
