// Reporting a listing to the operators.

import { encoders, type Units } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { notify } from "../../app/notices.ts";
import { Dialog } from "../../ui/Dialog.tsx";
import { ActionForm, bound, Menu, RemarkField } from "../controls.tsx";
import { send } from "../sending.ts";
import { t } from "../texts.ts";

const REMARK_CHARS_MAX = 280;
const REASONS = ["forbidden", "fraud", "counterfeit", "abuse", "spam", "other"] as const;

export function ReportButton({ listing }: { listing: Units }) {
  const [isOpen, remark] = [useSignal(false), useSignal("")];
  const reason = useSignal<(typeof REASONS)[number]>("forbidden");
  const close = () => (isOpen.value = false);
  const report = async () => {
    await send([encoders.reportListing(BigInt(listing), reason.value, remark.value.trim())]);
    notify(t("shop.report.sent"));
  };
  return (
    <>
      <button type="button" class="quiet" onClick={() => (isOpen.value = true)}>
        {t("shop.report")}
      </button>
      {isOpen.value && (
        <Dialog title={t("shop.report")} onClose={close}>
          <ActionForm verb={t("shop.report.send")} work={report} onDone={close}>
            <Menu
              label={t("shop.report.reason")}
              options={REASONS.map((one) => [one, t(`shop.report.${one}`)] as const)}
              {...bound(reason)}
            />
            <RemarkField label={t("shop.report.text")} text={remark} maxLength={REMARK_CHARS_MAX} />
            <p class="report-note">{t("shop.report.about")}</p>
          </ActionForm>
        </Dialog>
      )}
    </>
  );
}
