// A file of a listing or a delivery. It is only ever saved, never shown.

import { safeName } from "@outcry/protocol/chat";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { FileName } from "../chat/FileCard.tsx";
import { Icon } from "../chat/Icon.tsx";
import { download } from "../ui/download.ts";
import { t } from "./texts.ts";

interface Props {
  file: { name: string; size: number };
  read: () => Blob | Promise<Blob>;
}

export function Download({ file, read }: Props) {
  const { problem, isBusy, run } = useAttempt();
  const { stem, ending } = safeName(file.name);
  const save = () => run(async () => download(stem + ending, await read()));
  return (
    <div class="chat-card">
      <button type="button" class="chat-card-main" aria-busy={isBusy} onClick={save}>
        <Icon name="save" />
        <span class="unseen">{t("chat.file.save")}</span>
        <FileName name={file.name} size={file.size} />
      </button>
      <Problem text={problem} />
    </div>
  );
}
