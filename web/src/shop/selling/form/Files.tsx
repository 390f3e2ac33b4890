// A listing's pictures and attachments.

import { safeName } from "@outcry/protocol/chat";
import { type Attempt, Problem } from "../../../account/attempt.tsx";
import { Card } from "../../../ui/Report.tsx";
import { Written } from "../../../ui/Written.tsx";
import { FilePicker, Preview, Remove } from "../controls.tsx";
import { allowance } from "../limits.ts";
import { cleanPicture, PICTURE_TYPES } from "../pictures.ts";
import { t } from "../texts.ts";
import type { Editing } from "./editing.ts";

export function Files({ preparing, ...form }: Editing & { preparing: Attempt }) {
  const { draft, problems, change, append, remove } = form;
  const most = allowance(draft.isPremium).pictures;
  const addPictures = async (files: File[]) => {
    const room = Math.max(0, most - draft.pictures.length);
    const refusals = files.length > room ? [t("selling.pictures.full", { most })] : [];
    for (const file of files.slice(0, room)) {
      await cleanPicture(file, "picture").then(
        (picture) => append("pictures", picture),
        (error) => refusals.push(error.message),
      );
    }
    if (refusals.length > 0) throw new Error(refusals.join("\n"));
  };
  const attach = (file: File) => {
    const { stem, ending } = safeName(file.name);
    append("attachments", new File([file], stem + ending));
  };
  const putFirst = (file: File) => change({ pictures: [...new Set([file, ...draft.pictures])] });
  return (
    <Card
      title={t("selling.pictures")}
      beside={<span class="muted">{t("selling.of", { count: draft.pictures.length, most })}</span>}
    >
      <div class="selling-pictures" aria-busy={preparing.isBusy}>
        {draft.pictures.map((file, at) => (
          <div key={file}>
            <Preview file={file} label={t("selling.picture", { place: at + 1 })} />
            <button type="button" class="quiet" disabled={at === 0} onClick={() => putFirst(file)}>
              {t(at === 0 ? "selling.cover" : "selling.cover.make")}
            </button>
            <Remove
              label={t("selling.picture.remove", { place: at + 1 })}
              onClick={() => remove("pictures", at)}
            />
          </div>
        ))}
        <FilePicker
          label={t(preparing.isBusy ? "selling.preparing" : "selling.pictures.add")}
          accept={PICTURE_TYPES}
          multiple
          disabled={preparing.isBusy}
          onFiles={(files) => preparing.run(() => addPictures(files))}
        />
      </div>
      <Problem text={problems.pictures ?? preparing.problem} />
      <p class="report-note">{t("selling.pictures.note")}</p>
      {draft.attachments.map((file, at) => (
        <p key={file} class="row">
          <Written text={file.name} />
          <Remove
            label={t("selling.attachment.remove", { place: at + 1 })}
            onClick={() => remove("attachments", at)}
          />
        </p>
      ))}
      <FilePicker label={t("selling.attach")} multiple onFiles={(files) => files.forEach(attach)} />
      <Problem text={problems.attachments ?? problems.size ?? ""} />
      <p class={draft.kind === "digital" ? "warning" : "report-note"}>{t("selling.attach.note")}</p>
    </Card>
  );
}
