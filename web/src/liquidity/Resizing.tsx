// The dialogs that add to a position, and take all or a part out of it.

import { decreaseLiquidity, removeLiquidity } from "@outcry/protocol";
import type { Pair } from "@outcry/protocol/liquidity";
import { useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { Problem } from "../account/attempt.tsx";
import { notify } from "../app/notices.ts";
import { Errand } from "../orders/Errand.tsx";
import { Choice } from "../ui/Choice.tsx";
import { Dialog } from "../ui/Dialog.tsx";
import { PPM } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Facts } from "../ui/Report.tsx";
import { slippagePpm } from "./controls.tsx";
import { DepositForm, Forfeits } from "./DepositCard.tsx";
import { BLANK, type Draft, isLargeEnough, planOf } from "./draft.ts";
import { type Pool, REFRESH, readPool } from "./pools.ts";
import type { Position } from "./position.ts";
import { send } from "./sending.ts";
import { t } from "./texts.ts";
import { pairText, sumText } from "./wording.ts";

const ALL = 100;
const PRESETS = [25, 50, 75, ALL].map((value) => ({
  value,
  label: value === ALL ? t("account.max") : `${value}%`,
}));

interface Props {
  position: Position;
  onClose: () => void;
}

export function isResizable({ view }: Position): boolean {
  return !view.range_order;
}

export function IncreaseDialog(props: Props) {
  const { number, market } = props.position;
  const pool = useLoaded(() => readPool(market), [market], REFRESH);
  return (
    <Dialog title={t("liquidity.increase.title", { number })} onClose={props.onClose}>
      <p class="muted">{t("liquidity.increase.about")}</p>
      <Loaded from={pool}>
        {(found) => <Increase {...props} pool={found} isStale={pool.error !== undefined} />}
      </Loaded>
    </Dialog>
  );
}

function Increase({ position, onClose, pool, isStale }: Props & { pool: Pool; isStale: boolean }) {
  const draft = useSignal<Draft>({ ...BLANK, increased: position });
  const inputs = [pool, draft.value, slippagePpm.value] as const;
  const plan = useMemo(() => planOf(...inputs), [...inputs]);
  const edit = (change: Partial<Draft>) => (draft.value = { ...draft.value, ...change });
  const onDone = () => {
    notify(t("liquidity.increase.done", { number: position.number }));
    onClose();
  };
  return (
    <DepositForm {...{ pool, plan, edit, isStale, onDone }} draft={draft.value} moved={undefined} />
  );
}

export function RemoveDialog({ position, onClose }: Props) {
  const { number, market, view, principal, isYoung } = position;
  const chosen = useSignal(ALL);
  const pool = useLoaded(() => readPool(market), [market]).value;
  const [percent, isPart] = [chosen.value, chosen.value < ALL];
  let most = ALL - 1;
  while (pool && most && !isLargeEnough(pool.view, partOf(principal, ALL - most))) most--;
  const isTooMuch = isPart && percent > most;
  const work = async () => {
    await send([
      isPart ? decreaseLiquidity(number, (percent * PPM) / ALL) : removeLiquidity(number),
    ]);
    if (isPart) notify(t("liquidity.remove.done", { percent, number }));
  };
  const earned = isYoung ? [] : [...view.fees, ...view.rewards];
  const facts = [
    { name: t("liquidity.remove.tokens"), value: pairText(market, partOf(principal, percent)) },
    {
      name: t("liquidity.remove.earned"),
      value: sumText(earned.map(({ token, due }) => [token, due])),
    },
    { name: t("liquidity.remove.rest"), value: pairText(market, partOf(principal, ALL - percent)) },
  ];
  return (
    <Errand
      title={t("liquidity.remove.title", { number })}
      verb={t("liquidity.remove")}
      work={isTooMuch ? null : work}
      onClose={onClose}
    >
      {isResizable(position) && (
        <Part value={percent} onValue={(value) => (chosen.value = value)} />
      )}
      <Facts facts={facts} />
      <Forfeits position={position} isPart={isPart} />
      {isTooMuch && (
        <Problem text={t(most ? "liquidity.remove.most" : "liquidity.remove.all", { most })} />
      )}
    </Errand>
  );
}

function Part({ value, onValue }: { value: number; onValue: (percent: number) => void }) {
  const label = t("liquidity.remove.part");
  return (
    <div class="stack pool-part">
      <b>{value}%</b>
      <input
        type="range"
        aria-label={label}
        min={1}
        max={ALL}
        value={value}
        onInput={({ currentTarget }) => onValue(currentTarget.valueAsNumber)}
      />
      <Choice label={label} options={PRESETS} value={value} onValue={onValue} />
    </div>
  );
}

function partOf({ base, quote }: Pair, percent: number): Pair {
  const part = (units: bigint) => (units * BigInt(percent)) / BigInt(ALL);
  return { base: part(base), quote: part(quote) };
}
