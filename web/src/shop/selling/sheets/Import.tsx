// Listings from a CSV file: its problems or a preview first, then one listing after the other.

import { pause } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Problem, useAttempt } from "../../../account/attempt.tsx";
import { explain, notify } from "../../../app/notices.ts";
import { download } from "../../../ui/download.ts";
import { useLoaded } from "../../../ui/loading.tsx";
import { Card } from "../../../ui/Report.tsx";
import { Written } from "../../../ui/Written.tsx";
import { Menu } from "../../controls.tsx";
import { shopLink } from "../../links.ts";
import { Costs } from "../Costs.tsx";
import { Check, Entry, FilePicker, TokenMenu } from "../controls.tsx";
import { emptyDraft } from "../draft.ts";
import { allowance } from "../limits.ts";
import { PICTURE_TYPES } from "../pictures.ts";
import { publish } from "../publishing.ts";
import type { Tariff } from "../tariff.ts";
import { t } from "../texts.ts";
import { ImportPreview } from "./ImportPreview.tsx";
import { type ImportOptions, listingsOf, MODES, planImport } from "./planning.ts";

const TYPING_MS = 300; // a file is checked again when its options have rested so long

export function Import({ seller, tariff }: { seller: string; tariff: Tariff }) {
  const [file, setFile] = useState<File>();
  const [options, setOptions] = useState<ImportOptions>({
    token: emptyDraft().token,
    shipping: "",
    existing: "keep",
    isPremium: false,
    pictures: [],
  });
  const outdated = useMemo(() => new AbortController(), [file, options]);
  useEffect(() => () => outdated.abort(), [outdated]);
  const plan = useLoaded(async () => {
    await pause(TYPING_MS);
    return file && planImport(file, options, seller, tariff, outdated.signal);
  }, [outdated]);
  const [{ isBusy, problem, run }, done, isStopped] = [useAttempt(), useSignal(0), useRef(false)];
  const stop = () => (isStopped.current = true);
  useEffect(() => stop, []);
  const items = plan.value?.problems.length === 0 ? plan.value.items : [];
  const drafts = items.flatMap(({ draft }) => draft ?? []);
  const publishAll = async () => {
    [done.value, isStopped.current] = [0, false];
    const listed = new Set((await listingsOf(seller)).map(({ handle }) => handle)); // since the preview
    for (const draft of drafts) {
      if (isStopped.current) return notify(t("selling.import.stopped", { count: done.value }));
      if (draft.origin || !listed.has(draft.handle)) await publish(draft, tariff);
      done.value++;
    }
    notify(t("selling.import.done", { count: done.value }));
    if (!isStopped.current) location.hash = shopLink("sell");
  };
  return (
    <div class="selling-columns">
      <fieldset class="stack" disabled={isBusy}>
        <Source file={file} onFile={setFile} options={options} onOptions={setOptions} />
        {file && (
          <Card title={t("selling.import.preview")} beside={<Written text={file.name} />}>
            {plan.value && <ImportPreview {...plan.value} />}
            {plan.error ? (
              <Problem text={explain(plan.error)} />
            ) : (
              !plan.value && t("selling.preparing")
            )}
          </Card>
        )}
      </fieldset>
      <Card title={t("selling.cost")}>
        <Costs drafts={isBusy ? drafts.slice(done.value) : drafts} tariff={tariff} />
        <Problem text={problem} />
        {isBusy && <progress aria-label={t("selling.sending")} value={done} max={drafts.length} />}
        <button
          type="button"
          class="primary"
          disabled={isBusy || drafts.length === 0}
          onClick={() => run(() => publishAll().finally(plan.again))}
        >
          {isBusy
            ? t("selling.of", { count: done.value, most: drafts.length })
            : t("selling.import.start", { count: drafts.length })}
        </button>
        {isBusy && (
          <button type="button" onClick={stop}>
            {t("selling.import.stop")}
          </button>
        )}
      </Card>
    </div>
  );
}

interface SourceProps {
  file?: File;
  onFile: (file?: File) => void;
  options: ImportOptions;
  onOptions: (options: ImportOptions) => void;
}

function Source({ file, onFile, options, onOptions }: SourceProps) {
  const bind = <Name extends keyof ImportOptions>(name: Name) => ({
    value: options[name],
    onValue: (value: ImportOptions[Name]) => onOptions({ ...options, [name]: value }),
  });
  const sample = (
    <button type="button" onClick={() => download("listings.csv", t("selling.import.sample.csv"))}>
      {t("selling.import.sample")}
    </button>
  );
  return (
    <Card title={t("selling.import")} beside={sample}>
      <p class="muted">{t("selling.import.note")}</p>
      <div class="selling-fields">
        <FilePicker
          label={t("selling.import.file")}
          onFiles={([chosen]) => onFile(chosen ?? file)}
        />
        <FilePicker
          label={t("selling.import.pictures", { count: options.pictures.length })}
          accept={PICTURE_TYPES}
          multiple
          onFiles={(files) => bind("pictures").onValue([...options.pictures, ...files])}
        />
        <TokenMenu {...bind("token")} />
        <Entry
          label={t("selling.option.price")}
          hint={t("selling.import.shipping")}
          unit={options.token}
          {...bind("shipping")}
        />
      </div>
      <Menu
        label={t("selling.import.existing")}
        options={MODES.map((mode) => [mode, t(`selling.import.existing.${mode}`)] as const)}
        {...bind("existing")}
      />
      <Check label={t("selling.premium", allowance(true))} {...bind("isPremium")} />
    </Card>
  );
}
