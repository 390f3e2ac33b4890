// A seller's open listings, with what can be done with each, and the export of sales.

import { encoders, type ListingCard, queries } from "@outcry/protocol";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Problem, useAttempt } from "../../account/attempt.tsx";
import { api } from "../../app/connection.ts";
import { tokenOf } from "../../app/tokens.ts";
import { Dialog } from "../../ui/Dialog.tsx";
import { download } from "../../ui/download.ts";
import { span } from "../../ui/format.ts";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Card } from "../../ui/Report.tsx";
import { type Column, Table } from "../../ui/Table.tsx";
import { Written } from "../../ui/Written.tsx";
import { shopLink } from "../links.ts";
import { Picture } from "../Picture.tsx";
import { REFRESH } from "../refreshing.ts";
import { send } from "../sending.ts";
import { priceText } from "../wording.ts";
import { Check } from "./controls.tsx";
import { Featuring } from "./Featuring.tsx";
import { readSales, salesCsv } from "./sheets/sales.ts";
import type { Tariff } from "./tariff.ts";
import { t } from "./texts.ts";

const PAGE_ITEMS = 25;
const BYTE_ORDER_MARK = "\ufeff"; // without it Excel misreads accents

export function OwnListings({ seller, tariff }: { seller: string; tariff: Tariff }) {
  const [offset, setOffset] = useState(0);
  const [dialog, show] = useState<ComponentChildren>(null);
  const asked = { seller, order: "newest", offset, limit: PAGE_ITEMS } as const;
  const found = useLoaded(() => queries.marketplace.search(api, asked), [offset], REFRESH);
  const shared = { tariff, onClose: () => show(null) };
  const buttons = (card: ListingCard) => (
    <span class="row">
      {button("edit", () => (location.hash = shopLink("sell", "edit", card.number)))}
      {button("feature", () => show(<Featuring card={card} {...shared} />))}
      {button("close", () => show(<Closing card={card} {...shared} />))}
    </span>
  );
  const columns: Column<ListingCard>[] = [
    { title: t("selling.field.title"), cell: (card) => <Title {...card} /> },
    {
      title: t("selling.price"),
      cell: (one) => priceText(one.price, one.token),
      kind: "number",
    },
    {
      title: t("selling.stock"),
      cell: ({ stock }) => stock || t("selling.soldOut"),
      kind: "number",
    },
    {
      title: t("selling.ends"),
      cell: ({ expires_ms }) => span(Number(expires_ms) - tariff.nowMs),
      kind: "number",
    },
    { title: t("selling.actions"), cell: buttons, kind: "buttons" },
  ];
  return (
    <Card
      title={t("selling.own")}
      beside={button("export", () => show(<Exporting seller={seller} {...shared} />))}
    >
      <Loaded from={found}>
        {({ listings, next }) => (
          <>
            <Table
              label={t("selling.own")}
              columns={columns}
              rows={listings}
              keyOf={({ number }) => number}
              empty={
                <>
                  {t("selling.own.none")}
                  <a href={shopLink("sell", "new")}>{t("selling.own.first")}</a>
                </>
              }
              stacks
            />
            <div class="row">
              {offset > 0 && button("newer", () => setOffset(offset - PAGE_ITEMS))}
              {next !== null && button("older", () => setOffset(offset + PAGE_ITEMS))}
            </div>
          </>
        )}
      </Loaded>
      {dialog}
    </Card>
  );
}

function button(
  name: "edit" | "feature" | "close" | "export" | "newer" | "older",
  act: () => void,
) {
  return (
    <button type="button" onClick={act}>
      {t(`selling.${name}`)}
    </button>
  );
}

function Title({ number, title, bundle, has_thumbnail, is_featured }: ListingCard) {
  return (
    <div class="selling-title">
      <Picture bundle={has_thumbnail ? bundle : null} />
      <a class="shop-title" href={shopLink("listing", number)}>
        <Written text={title || `#${number}`} />
      </a>
      {is_featured && <span class="badge">{t("selling.featured")}</span>}
    </div>
  );
}

function Closing({ card, onClose }: { card: ListingCard; onClose: () => void }) {
  const { isBusy, problem, run } = useAttempt();
  const close = () => send([encoders.closeListing(Number(card.number))]).then(onClose);
  return (
    <Dialog title={t("selling.close.title")} onClose={onClose}>
      <Written text={card.title} />
      <p class="muted">{t("selling.close.note")}</p>
      <Problem text={problem} />
      <button type="button" class="sell" disabled={isBusy} onClick={() => run(close)}>
        {t("selling.close.confirm")}
      </button>
    </Dialog>
  );
}

function Exporting({ seller, onClose }: { seller: string; onClose: () => void }) {
  const found = useLoaded(() => readSales(api, seller), []);
  const { problem, run } = useAttempt();
  const [hasComma, setHasComma] = useState((0.5).toLocaleString().includes(","));
  const save = async () => {
    const decimalsOf = (symbol: string) => tokenOf(symbol).decimals;
    const table = salesCsv(found.value?.sales ?? [], decimalsOf, hasComma ? "," : ".");
    download("outcry-sales.csv", BYTE_ORDER_MARK + table);
    onClose();
  };
  return (
    <Dialog title={t("selling.export")} onClose={onClose}>
      <Loaded from={found}>
        {({ sales, forgotten }) => (
          <>
            <p>{t("selling.export.note", { count: sales.length })}</p>
            {forgotten > 0 && <p class="warning">{t("selling.export.forgotten", { forgotten })}</p>}
            <Check label={t("selling.export.comma")} value={hasComma} onValue={setHasComma} />
            <Problem text={problem} />
            <button type="button" class="primary" onClick={() => run(save)}>
              {t("selling.export.save")}
            </button>
          </>
        )}
      </Loaded>
    </Dialog>
  );
}
