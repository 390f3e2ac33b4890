// What the two sides have sealed to each other: the buyer's address, and the seller's delivery.

import type { Units } from "@outcry/protocol";
import { readDeliveryNote, readOrderNote, splitFiles } from "@outcry/protocol/shop";
import type { ComponentChildren } from "preact";
import { Copy } from "../../ui/Copy.tsx";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Card } from "../../ui/Report.tsx";
import { tamed, Written } from "../../ui/Written.tsx";
import { ActionForm } from "../controls.tsx";
import { Download } from "../Download.tsx";
import { shopKey, unlockShopKey } from "../key.ts";
import { t } from "../texts.ts";
import { fetchDelivery, fetchSealed } from "./delivering.ts";

export function OrderAddress({ cid }: { cid: string }) {
  return (
    <Sealed title={t("shop.address")} cid={cid}>
      {({ document }) => {
        const { address, message } = readOrderNote(document);
        return (
          <>
            {address ? (
              <Copyable text={address} what={t("shop.address")} />
            ) : (
              <p class="muted">{t("shop.address.none")}</p>
            )}
            {message && (
              <blockquote class="shop-text">
                <Written text={message} />
              </blockquote>
            )}
          </>
        );
      }}
    </Sealed>
  );
}

export function Delivery({ number, cid }: { number: Units; cid: string }) {
  return (
    <Sealed title={t("shop.delivery")} cid={cid} read={fetchDelivery.bind(null, number)}>
      {({ document, body }) => {
        const { message, goods } = readDeliveryNote(document);
        return (
          <>
            {message && <Copyable text={message} what={t("shop.delivery")} />}
            {splitFiles(body, goods).map((file) => (
              <Download key={file.name} file={file} read={() => file} />
            ))}
            {goods.length > 0 && <p class="report-note">{t("shop.delivery.save")}</p>}
          </>
        );
      }}
    </Sealed>
  );
}

interface SealedProps {
  title: string;
  cid: string;
  read?: typeof fetchSealed;
  children: (opened: { document: unknown; body: Blob }) => ComponentChildren;
}

function Sealed({ title, cid, read = fetchSealed, children }: SealedProps) {
  const key = shopKey.value;
  const opened = useLoaded(async () => key && read(cid, key), [cid, key]);
  return (
    <Card title={title}>
      {key ? (
        <Loaded from={opened}>{(found) => found && children(found)}</Loaded>
      ) : (
        <ActionForm verb={t("shop.unlock")} work={unlockShopKey}>
          <p class="muted">{t("shop.unlock.about")}</p>
        </ActionForm>
      )}
    </Card>
  );
}

function Copyable({ text, what }: { text: string; what: string }) {
  return (
    <div class="shop-copyable">
      <p class="shop-text">
        <Written text={text} />
      </p>
      <Copy text={tamed(text)} what={what} />
    </div>
  );
}
