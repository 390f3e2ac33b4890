// The form and the paged list that the views of outcome markets share.

import type { Action, TermSheet, Units } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { askToConnect, trader, wallet } from "../account/session.ts";
import { network } from "../app/connection.ts";
import { useLacksClaim } from "../claims/Claims.tsx";
import { t as claimText } from "../claims/texts.ts";
import { spendableUnits } from "../orders/margin/backing.ts";
import { moneyNeeded } from "../orders/wording.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import type { Terms } from "./contracts.ts";
import { REFRESH, send } from "./sending.ts";
import { t } from "./texts.ts";

const PAGE_ROWS = 20;

interface FormProps {
  terms: Terms;
  verb: string;
  /** The button's class. Only a sale needs no access. */
  kind: "primary" | "buy" | "sell";
  /** Null while there is nothing to send. */
  action: Action | null;
  /** The units that the action needs. */
  cost: bigint;
  /** What the action's market is about, which the user confirms once. */
  sheet?: TermSheet;
  onDone: () => void;
  children: ComponentChildren;
}

/** A form that is sent only with access, and with enough money. */
export function ActionForm(props: FormProps) {
  const { terms, verb, kind, action, cost, sheet, onDone, children } = props;
  const { isBusy, problem, run } = useAttempt();
  const found = useObstacle(terms, cost);
  const obstacle = kind === "sell" || isBusy ? "" : found;
  const isReady = action && trader.value && !obstacle;
  const submit = (event: Event) => {
    event.preventDefault();
    if (!isReady) return;
    void run(async () => {
      if (sheet) await network.pins.requireTerms([sheet]);
      await send(action, terms.token, cost);
      onDone();
    });
  };
  return (
    <form class="stack" onSubmit={submit}>
      {children}
      <Problem text={obstacle || problem} />
      {trader.value ? (
        <button type="submit" class={kind} disabled={!isReady} aria-busy={isBusy}>
          {isBusy ? t("orders.status.sending") : verb}
        </button>
      ) : (
        <button type="button" class="primary" onClick={askToConnect}>
          {t(wallet.value ? "orders.form.enable" : "orders.form.connect")}
        </button>
      )}
    </form>
  );
}

function useObstacle({ is_on, requirement, token }: Terms, cost: bigint): string {
  const lacksClaim = useLacksClaim(requirement, REFRESH);
  const missing = trader.value ? cost - spendableUnits(token.id) : 0n;
  if (!is_on) return t("outcomes.off.form");
  if (lacksClaim) return claimText("claims.missing");
  return missing > 0n ? t("orders.stop.funds", { missing: moneyNeeded(missing, token) }) : "";
}

interface PagedProps<Row> {
  read: (page: { before: Units | null; limit: number }) => Promise<Row[]>;
  cursorOf: (row: Row) => Units;
  children: (rows: Row[]) => ComponentChildren;
}

/** A list of the node, newest first. For another list, give it another `key`. */
export function Paged<Row>({ read, cursorOf, children }: PagedProps<Row>) {
  const cursors = useSignal<Units[]>([]);
  const before = cursors.value.at(-1) ?? null;
  const page = useLoaded(() => read({ before, limit: PAGE_ROWS + 1 }), [before], REFRESH);
  const last = page.value?.[PAGE_ROWS] && page.value[PAGE_ROWS - 1];
  const showNewer = () => (cursors.value = cursors.value.slice(0, -1));
  const showOlder = () => {
    if (last) cursors.value = [...cursors.value, cursorOf(last)];
  };
  return (
    <>
      <Loaded from={page}>{(rows) => children(rows.slice(0, PAGE_ROWS))}</Loaded>
      {(before !== null || last) && (
        <div class="row">
          <button type="button" aria-disabled={before === null} onClick={showNewer}>
            {t("outcomes.newer")}
          </button>
          <button type="button" aria-disabled={!last} onClick={showOlder}>
            {t("outcomes.older")}
          </button>
        </div>
      )}
    </>
  );
}
