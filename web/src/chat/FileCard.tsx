// A shared file. Its bytes are fetched on a click, checked against the CID, and handed to the
// browser as a download. They are never shown here: a picture or a page could run as this one.

import { fileSize, getFile, safeName } from "@outcry/protocol/chat";
import { useState } from "preact/hooks";
import { api } from "../app/connection.ts";
import { t } from "../app/texts.ts";
import { download } from "../ui/download.ts";
import { useLoaded } from "../ui/loading.tsx";
import { tamed, Written } from "../ui/Written.tsx";
import { Icon } from "./Icon.tsx";
import { explainChat } from "./refusals.ts";
import { useSeen } from "./sight.ts";

const UNITS = ["byte", "kilobyte", "megabyte", "gigabyte"];

interface Props {
  /** Without a size the node is asked for it. */
  file: { cid: string; name: string; size?: number };
  decrypt?: (sealed: Blob) => Promise<Blob>;
}

export function FileCard({ file, decrypt }: Props) {
  const [card, wasSeen] = useSeen();
  const [got, setGot] = useState<number | null>(null);
  const [status, setStatus] = useState({ text: "", isProblem: false });
  const isAsked = wasSeen && file.size === undefined;
  const loaded = useLoaded(async () => (isAsked ? fileSize(api, file.cid) : undefined), [isAsked]);
  const { stem, ending } = safeName(file.name);
  const save = async () => {
    if (got !== null) return;
    setGot(0);
    try {
      const bytes = await getFile(api, file.cid, setGot);
      download(stem + ending, (await decrypt?.(bytes)) ?? bytes);
      setStatus({ text: t("chat.file.saved"), isProblem: false });
    } catch (error) {
      setStatus({ text: explainChat(error), isProblem: true });
    }
    setGot(null);
  };
  return (
    <div ref={card} class="chat-card">
      <button type="button" class="chat-card-main" title={t("chat.file.save")} onClick={save}>
        <Icon name="save" />
        <span class="unseen">{t("chat.file.save")}</span>
        <FileName name={file.name} size={file.size ?? loaded.value} />
      </button>
      {got !== null && <p class="muted">{t("chat.file.coming", { size: sizeText(got) })}</p>}
      <p role="status" class={status.isProblem ? "problem" : "muted"}>
        {got === null && status.text && <Written text={status.text} />}
      </p>
    </div>
  );
}

/** The ending stands by itself, always last and always whole. */
export function FileName({ name, size }: { name: string; size?: number }) {
  const { stem, ending } = safeName(name);
  return (
    <span class="file-name" dir="ltr">
      <span class="file-stem">
        <Written text={stem} />
      </span>
      <bdo class="file-ending" dir="ltr">
        {tamed(ending)}
      </bdo>
      {size !== undefined && <span class="muted file-size">{sizeText(size)}</span>}
    </span>
  );
}

function sizeText(bytes: number): string {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return (bytes / 1_000 ** power).toLocaleString("en", {
    style: "unit",
    unit: UNITS[power],
    unitDisplay: power ? "short" : "long",
    maximumFractionDigits: 1,
  });
}
