// What few orders need: a trigger, exits, another lifetime, reduce-only.

import { useId } from "preact/hooks";
import { market } from "../../app/route.ts";
import { t } from "../../app/texts.ts";
import { Choice } from "../../ui/Choice.tsx";
import { edit } from "../draft.ts";
import { StepField } from "../StepField.tsx";
import { form, isIsolated, setting } from "../setting.ts";

const LIFETIMES = ["gtc", "post_only", "ioc"] as const;

export function More() {
  const id = useId();
  const { hasMore, reduceOnly, side } = form.value;
  const canReduce = market.value.kind === "perpetual" || side === "sell";
  return (
    <>
      <div class="spread">
        <button
          type="button"
          class="quiet disclosure"
          aria-expanded={hasMore}
          aria-controls={id}
          onClick={() => edit({ hasMore: !hasMore })}
        >
          {t("orders.more")}
        </button>
        {hasMore && canReduce && (
          <label class="check">
            <input
              type="checkbox"
              checked={reduceOnly}
              onChange={() => edit({ reduceOnly: !reduceOnly })}
            />
            {t("orders.more.reduceOnly")}
          </label>
        )}
      </div>
      <div id={id} class="more" hidden={!hasMore}>
        {hasMore && <Options />}
      </div>
    </>
  );
}

function Options() {
  const { type, lifetime, trigger, reduceOnly } = form.value;
  const { reference } = setting.value;
  const lifetimes = LIFETIMES.map((value) => ({ value, label: t(`orders.lifetime.${value}`) }));
  // A field that does not apply stays open while it has a value, so that it can be emptied.
  const level = (name: "trigger" | "takeProfit" | "stopLoss", isOff: boolean) => (
    <StepField
      label={t(`orders.more.${name}`)}
      market={market.value}
      measure="price"
      value={form.value[name]}
      from={reference}
      disabled={isOff && !form.value[name]}
      isNarrow={name !== "trigger"}
      onValue={(text) => edit({ [name]: text, ...(name === "trigger" && { typedAt: reference }) })}
    />
  );
  const hasNoExits = reduceOnly || trigger.trim() !== "";
  return (
    <>
      {type === "limit" && (
        <div title={t("orders.lifetime.about")}>
          {" "}
          <Choice
            label={t("orders.lifetime")}
            options={lifetimes}
            value={lifetime}
            onValue={(chosen) => edit({ lifetime: chosen })}
          />
        </div>
      )}
      {level("trigger", isIsolated.value)}
      <div class="pair exits">
        {level("takeProfit", hasNoExits)}
        {level("stopLoss", hasNoExits)}
      </div>
    </>
  );
}
