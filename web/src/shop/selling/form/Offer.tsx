// A listing's variants with their prices and stock, and its ways to ship.

import { Problem } from "../../../account/attempt.tsx";
import { Card } from "../../../ui/Report.tsx";
import { Entry, Remove, TokenMenu } from "../controls.tsx";
import { NEW_SHIPPING, NEW_VARIANT } from "../draft.ts";
import { allowance, REMARK_CHARS_MAX, SHIPPING_MAX } from "../limits.ts";
import { t } from "../texts.ts";
import type { Editing } from "./editing.ts";

export function Variants({ draft, problems, bind, bindRow, append, remove }: Editing) {
  const { variants, token } = draft;
  const hasSeveral = variants.length > 1;
  return (
    <Card title={t("selling.offer")}>
      <div class="selling-fields">
        <TokenMenu {...bind("token")} />
      </div>
      {variants.map(({ name }, at) => (
        <fieldset key={at} class="selling-row" aria-label={t("selling.variant", { place: at + 1 })}>
          {(hasSeveral || name) && (
            <Entry
              label={t("selling.variant.name")}
              placeholder={t("selling.variant.example")}
              {...bindRow("variants", at, "name")}
            />
          )}
          <Entry label={t("selling.price")} unit={token} {...bindRow("variants", at, "price")} />
          <Entry label={t("selling.stock")} unit="" {...bindRow("variants", at, "stock")} />
          {hasSeveral && (
            <Remove label={t("selling.variant.remove")} onClick={() => remove("variants", at)} />
          )}
        </fieldset>
      ))}
      <Problem text={problems.variants ?? ""} />
      <div class="row">
        <button
          type="button"
          disabled={variants.length >= allowance(draft.isPremium).variants}
          onClick={() => append("variants", { ...NEW_VARIANT, price: variants[0]?.price ?? "" })}
        >
          {t("selling.variant.add")}
        </button>
      </div>
    </Card>
  );
}

export function Shipping({ draft, bind, bindRow, append, remove }: Editing) {
  const { shipping, token, kind } = draft;
  return (
    <Card title={t("selling.delivery")}>
      {shipping.length === 0 && <p class="muted">{t(`selling.delivery.${kind}`)}</p>}
      {shipping.map((_, at) => (
        <fieldset key={at} class="selling-row" aria-label={t("selling.option", { place: at + 1 })}>
          <Entry
            label={t("selling.option.name")}
            placeholder={t("selling.option.example")}
            {...bindRow("shipping", at, "name")}
          />
          <Entry
            label={t("selling.option.price")}
            unit={token}
            {...bindRow("shipping", at, "price")}
          />
          <Entry
            label={t("selling.option.countries")}
            placeholder={t("selling.countries.all")}
            hint={t("selling.countries.hint")}
            maxLength={REMARK_CHARS_MAX}
            {...bindRow("shipping", at, "countries")}
          />
          <Remove label={t("selling.option.remove")} onClick={() => remove("shipping", at)} />
        </fieldset>
      ))}
      {kind === "goods" && shipping.length < SHIPPING_MAX && (
        <div class="row">
          <button type="button" onClick={() => append("shipping", NEW_SHIPPING)}>
            {t("selling.option.add")}
          </button>
        </div>
      )}
      <div class="selling-fields">
        <Entry label={t("selling.handling")} unit={t("selling.days")} {...bind("handling_days")} />
      </div>
      <Entry
        label={t("selling.returns")}
        rows={2}
        maxLength={REMARK_CHARS_MAX}
        {...bind("returns")}
      />
    </Card>
  );
}
