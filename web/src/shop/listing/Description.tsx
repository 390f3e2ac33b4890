// The pictures, words and files of one revision of a listing.

import { fetchAttachment, type ListingDocument } from "@outcry/protocol/shop";
import { useSignal } from "@preact/signals";
import { api } from "../../app/connection.ts";
import { Written } from "../../ui/Written.tsx";
import { Download } from "../Download.tsx";
import { searchLink } from "../links.ts";
import { Picture } from "../Picture.tsx";
import { t } from "../texts.ts";

interface Props {
  bundle: string;
  document: ListingDocument;
}

export function Gallery({ bundle, document }: Props) {
  const shown = useSignal(0);
  const { pictures, thumbnail } = document;
  const source = (at: number) => ({
    bundle,
    index: at + (thumbnail ? 1 : 0),
    cid: pictures[at]?.cid,
  });
  const label = (at: number) => t("shop.picture", { number: at + 1, count: pictures.length });
  if (pictures.length === 0) return null;
  return (
    <div class="stack shop-gallery">
      <Picture {...source(shown.value)} label={label(shown.value)} />
      {pictures.length > 1 && (
        <div class="shop-previews">
          {[...pictures.keys()].map((at) => (
            <button
              key={at}
              type="button"
              aria-label={label(at)}
              aria-pressed={at === shown.value}
              onClick={() => (shown.value = at)}
            >
              <Picture {...source(at)} />
            </button>
          ))}
        </div>
      )}
    </div>
  );
}

export function Description({ bundle, document }: Props) {
  const stated = (["condition", "returns"] as const).filter((name) => document[name]);
  return (
    <>
      <p class="shop-description">
        <Written text={document.description || t("shop.description.none")} />
      </p>
      {stated.map((name) => (
        <div key={name} class="shop-text">
          <h3>{t(`shop.${name}`)}</h3>
          <Written text={document[name]} />
        </div>
      ))}
      {document.attachments.map((file) => (
        <Download
          key={file.cid}
          file={file}
          read={() => fetchAttachment(api, bundle, document, file)}
        />
      ))}
      <p class="row shop-tags">
        {document.tags.map(
          (words) =>
            words.trim() && (
              <a key={words} class="shop-tag" href={searchLink({ words })}>
                <Written text={words} />
              </a>
            ),
        )}
      </p>
    </>
  );
}
