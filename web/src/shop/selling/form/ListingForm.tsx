// The form for a new listing or a revision, beside what it costs.

import { type Signal, signal, useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { Problem, useAttempt } from "../../../account/attempt.tsx";
import { notify } from "../../../app/notices.ts";
import { Loaded, useLoaded } from "../../../ui/loading.tsx";
import { Card } from "../../../ui/Report.tsx";
import { Menu } from "../../controls.tsx";
import { shopLink } from "../../links.ts";
import { categoryText } from "../../wording.ts";
import { Costs } from "../Costs.tsx";
import { Check, Entry } from "../controls.tsx";
import { type Draft, emptyDraft, problemsOf } from "../draft.ts";
import * as limits from "../limits.ts";
import { draftOf, publish } from "../publishing.ts";
import type { Tariff } from "../tariff.ts";
import { t } from "../texts.ts";
import { type Editing, editing } from "./editing.ts";
import { Files } from "./Files.tsx";
import { Shipping, Variants } from "./Offer.tsx";
import { Arbiters, Claims } from "./Protection.tsx";

/** It stays while the seller looks at another view, or gets the tokens for the bond. */
const unpublished = signal(emptyDraft());

export function NewListing({ tariff }: { tariff: Tariff }) {
  return <ListingForm kept={unpublished} tariff={tariff} />;
}

export function EditListing({ number, tariff }: { number: number; tariff: Tariff }) {
  const found = useLoaded(async () => signal(await draftOf(number, tariff)), [number]);
  return <Loaded from={found}>{(kept) => <ListingForm kept={kept} tariff={tariff} />}</Loaded>;
}

function ListingForm({ kept, tariff }: { kept: Signal<Draft>; tariff: Tariff }) {
  const [sending, preparing, refusals] = [useAttempt(), useAttempt(), useSignal(0)];
  const element = useRef<HTMLFieldSetElement>(null);
  const problems = problemsOf(kept.value, tariff);
  const form = editing(kept, refusals.value ? problems : {});
  const { draft, bind, change } = form;
  useEffect(() => {
    const first = element.current?.querySelector<HTMLElement>("[aria-invalid=true], .problem");
    first?.focus();
    first?.scrollIntoView({ block: "center" });
  }, [refusals.value]);
  const submit = async () => {
    if (Object.keys(problems).length > 0) return void refusals.value++;
    await sending.run(async () => {
      await publish(draft, tariff);
      notify(t(draft.origin ? "selling.saved" : "selling.published"));
      if (element.current) location.hash = shopLink("sell");
      refusals.value = 0;
      if (!draft.origin) kept.value = emptyDraft();
    });
  };
  const choosePremium = (isPremium: boolean) =>
    change({ isPremium, days: String(limits.allowance(isPremium).days) });
  return (
    <fieldset ref={element} class="selling-columns" disabled={sending.isBusy}>
      <div class="stack">
        <Item {...form} />
        <Files {...form} preparing={preparing} />
        <Variants {...form} />
        <Shipping {...form} />
        <Arbiters {...form} />
        <Claims {...form} />
      </div>
      <Card title={t("selling.cost")}>
        <Entry label={t("selling.duration")} unit={t("selling.days")} {...bind("days")} />
        <Check
          label={t("selling.premium", limits.allowance(true))}
          value={draft.isPremium}
          onValue={choosePremium}
        />
        <Costs drafts={[draft]} tariff={tariff} />
        <Problem text={sending.problem} />
        <button type="button" class="primary" disabled={preparing.isBusy} onClick={submit}>
          {t(
            sending.isBusy ? "selling.sending" : draft.origin ? "selling.save" : "selling.publish",
          )}
        </button>
      </Card>
    </fieldset>
  );
}

function Item({ draft, bind }: Editing) {
  const number = draft.origin?.view.number;
  return (
    <Card title={number ? t("selling.editing", { number }) : t("selling.item")}>
      <Entry label={t("selling.field.title")} {...bind("title")} />
      <Entry
        label={t("selling.description")}
        rows={5}
        maxLength={limits.DESCRIPTION_CHARS_MAX}
        {...bind("description")}
      />
      <div class="selling-fields">
        <Menu
          label={t("selling.kind")}
          options={limits.KINDS.map((kind) => [kind, t(`selling.kind.${kind}`)] as const)}
          {...bind("kind")}
        />
        <Menu
          label={t("selling.category")}
          options={limits.CATEGORIES.map((name) => [name, categoryText(name)] as const)}
          {...bind("category")}
        />
        <Entry label={t("selling.condition")} {...bind("condition")} />
        <Entry label={t("selling.language")} {...bind("language")} />
      </div>
      <Entry
        label={t("selling.tags")}
        hint={t("selling.tags.hint")}
        maxLength={limits.TAGS_MAX * limits.LABEL_CHARS_MAX}
        {...bind("tags")}
      />
    </Card>
  );
}
