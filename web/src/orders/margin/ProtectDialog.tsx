// The dialog that sets a position's take-profit and stop-loss.

import type { Action } from "@outcry/protocol";
import { type Signal, useSignal } from "@preact/signals";
import { t } from "../../app/texts.ts";
import { priceText } from "../../market/figures.ts";
import type { Operation } from "../atomic.ts";
import type { InMarket } from "../cells.tsx";
import { Errand } from "../Errand.tsx";
import type { Position } from "../own.ts";
import { StepField } from "../StepField.tsx";
import { carryOut, carryOutAll } from "../sending.ts";
import { steps } from "../ticket.ts";
import { failureText } from "../wording.ts";
import { Outcome, ordersBeside, type Props, triggersText } from "./Exits.tsx";
import { type ExitKind, exitAmong, protecting, restoring } from "./protection.ts";

export function ProtectDialog({ position, onClose }: Props) {
  const { listed, market, view, size, liquidation } = position;
  const exits = [useExit(position, "take-profit"), useExit(position, "stop-loss")];
  const envelopes = protecting(listed.id, size, ordersBeside(position), exits);
  const isValid = envelopes.length > 0 && exits.every(({ isValid }) => isValid);
  const stop = exits[1]?.trigger;
  const isLate = stop && liquidation && (liquidation - stop) * size >= 0;
  return (
    <Errand
      title={t("orders.protect.title", { market })}
      verb={t("orders.change.save")}
      work={isValid ? () => saveExits(position, exits) : null}
      onClose={onClose}
    >
      <dl class="facts">
        <dt>{t("orders.column.entry")}</dt>
        <dd>{priceText(listed.grid, position.entry)}</dd>
        <dt>{t("orders.column.mark")}</dt>
        <dd>{priceText(listed.grid, view.mark)}</dd>
        <dt>{t("orders.figure.liquidation")}</dt>
        <dd>{priceText(listed.grid, liquidation)}</dd>
      </dl>
      {exits.map(({ kind, typed, trigger, problem, others }) => (
        <div key={kind}>
          <StepField
            label={t(`orders.kind.${kind}`)}
            market={listed}
            measure="price"
            value={typed.value}
            from={view.mark}
            problem={problem}
            autofocus={kind === "take-profit"}
            onValue={(text) => (typed.value = text)}
          />
          <Outcome
            position={position}
            ticks={BigInt(problem ? 0 : trigger) * BigInt(Math.abs(size))}
            lots={Math.abs(size)}
          />
          {others && <p class="warning">{t("orders.protect.others", { others })}</p>}
        </div>
      ))}
      {isLate ? <p class="warning">{t("orders.figure.lateStop")}</p> : null}
      <p class="muted">
        {t("orders.protect.about")}{" "}
        {exits.some(({ isArmed }) => isArmed) && t("orders.protect.remove")}
      </p>
    </Errand>
  );
}

/** Place the new exits, both or none, and only then end the old ones. */
export async function saveExits(position: InMarket<Position>, exits: Exit[]): Promise<void> {
  const { listed, size, margin } = position;
  const [account, before] = [margin.address, ordersBeside(position)];
  const placing: Operation[] = [];
  const ending: Action[] = [];
  for (const exit of exits) {
    const actions = protecting(listed.id, size, before, [exit]).flat();
    const action = exit.trigger ? actions.shift() : undefined;
    const left = t(`orders.left.${exit.kind}`);
    const undo = { account, action: restoring(listed.id, before, exit.kind), left };
    if (action) placing.push({ account, action, undo });
    ending.push(...actions);
  }
  await carryOutAll(placing);
  await carryOut(ending, account).catch((error) => {
    if (placing.length === 0) throw error;
    throw new Error(t("orders.left.oldExit", { reason: failureText(error) }));
  });
}

interface Exit {
  kind: ExitKind;
  typed: Signal<string>;
  /** 0 for none. */
  trigger: number;
  problem: string | undefined;
  isValid: boolean;
  /** Whether the field stands for an armed exit. */
  isArmed: boolean;
  /** The armed exits that the field does not show. */
  others: string;
}

function useExit(position: InMarket<Position>, kind: ExitKind): Exit {
  const { listed, size, view } = position;
  const old = exitAmong(ordersBeside(position), size, kind);
  const typed = useSignal(old ? listed.grid.price(old.trigger) : "");
  const trigger = steps(listed.grid.ticks(typed.value));
  const isAbove = size > 0 === (kind === "take-profit");
  const isReached = trigger > 0 && (isAbove ? trigger <= view.mark : trigger >= view.mark);
  const problem = isReached ? t(`orders.protect.${isAbove ? "above" : "below"}`) : undefined;
  const isValid = trigger > 0 ? !isReached : typed.value.trim() === "";
  const others = triggersText(position, kind, old);
  return { kind, typed, trigger, problem, isValid, isArmed: Boolean(old), others };
}
