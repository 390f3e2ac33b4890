// A picture of a bundle. It is fetched once it is in sight, and decoded only if its header is sound.

import { fetchBundledFile, PICTURE_PIXELS_MAX, pictureHeader } from "@outcry/protocol/shop";
import { api } from "../app/connection.ts";
import { useSeen } from "../chat/sight.ts";
import { useLoaded } from "../ui/loading.tsx";
import { t } from "./texts.ts";

interface Props {
  /** Without one there is a placeholder. */
  bundle: string | null;
  index?: number;
  cid?: string;
  label?: string;
}

export function Picture({ bundle, index = 0, cid, label = "" }: Props) {
  const [frame, wasSeen] = useSeen();
  const load = async () =>
    wasSeen && bundle && dataUrl(await fetchBundledFile(api, bundle, index, cid));
  const { value, error } = useLoaded(load, [wasSeen, bundle, index]);
  return (
    <div ref={frame} class="shop-picture">
      {value ? (
        <img src={value} alt={label} />
      ) : (
        <svg viewBox="0 0 24 24" aria-hidden="true">
          <path d="M3 5h18v14H3zM3 16l5-5 5 5 3-3 5 5M15 9h1" />
        </svg>
      )}
      {error !== undefined && label && <p class="muted">{t("shop.picture.refused")}</p>}
    </div>
  );
}

async function dataUrl(file: Blob): Promise<string> {
  const header = pictureHeader(new Uint8Array(await file.arrayBuffer()));
  if (!header || header.pixels > PICTURE_PIXELS_MAX) throw new Error(t("shop.picture.refused"));
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(new Blob([file], { type: header.type }));
  });
}
