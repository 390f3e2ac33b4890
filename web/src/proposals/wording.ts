// Proposals and the values of parameters as people read them.

import type { ParameterView, ProposalView, Token, Units } from "@outcry/protocol";
import { amount, grouped, moment, percent } from "../ui/format.ts";
import { hasText, t } from "./texts.ts";

const PERCENT_DECIMALS = 4; // of a number in ppm
const DOLLAR_DECIMALS = 6;
const TIME_UNITS = Object.entries({
  day: 86_400_000,
  hour: 3_600_000,
  minute: 60_000,
  second: 1_000,
});
const OPEN_STATES = ["voting", "scheduled"]; // the more urgent one last
const NAMED_CHANGES_MAX = 2; // the notice only counts the others

type Tokens = readonly Pick<Token, "id" | "symbol" | "decimals">[];

/** Nothing is rounded, since two values would otherwise look the same. */
export function valueText(
  value: Units | null,
  { unit, token }: Pick<ParameterView, "unit" | "token">,
  tokens: Tokens,
): string {
  if (value === null) return t("proposals.unset");
  if (unit === "ppm") return `${amount(value, PERCENT_DECIMALS)}%`;
  if (unit === "microdollars") return `$${amount(value, DOLLAR_DECIMALS)}`;
  if (unit === "ms") return durationText(Number(value));
  if (unit !== "units") return grouped(`${value}`);
  const { decimals = 0, symbol = t("proposals.units") } =
    tokens.find(({ id }) => id === token) ?? {};
  return `${amount(value, decimals)} ${symbol}`;
}

function durationText(ms: number): string {
  const [unit, size] = TIME_UNITS.find(([, one]) => ms % one === 0) ?? ["millisecond", 1];
  return (ms / size).toLocaleString("en", { style: "unit", unit, useGrouping: false });
}

export function stateText({ state, due_ms, support_ppm, majority_ppm }: ProposalView): string {
  const key = `proposals.state.${state}`;
  if (!hasText(key)) return state;
  const [support, majority] = [percent(Number(support_ppm)), percent(Number(majority_ppm))];
  return t(key, { time: moment(Number(due_ms)), support, majority });
}

/** Accepted proposals, then those in the vote, then those that have ended. */
export function byUrgency(proposals: readonly ProposalView[]): ProposalView[] {
  const urgency = ({ state }: ProposalView) => OPEN_STATES.indexOf(state);
  return [...proposals].sort((one, other) => urgency(other) - urgency(one));
}

/** The first few changes of accepted proposals, and the earliest time at which one applies. */
export function pendingText(proposals: readonly ProposalView[], tokens: Tokens): string {
  const soonest = [...proposals].sort((one, other) => Number(one.due_ms) - Number(other.due_ms));
  const all = soonest.flatMap(({ changes }) => changes);
  const named = all.slice(0, NAMED_CHANGES_MAX).map(({ parameter, value }) =>
    t("proposals.pending.change", {
      name: `${parameter.subject} ${parameter.name.replaceAll("_", " ")}`.trim(),
      value: valueText(value, parameter, tokens),
    }),
  );
  const count = all.length - named.length;
  const values = { time: moment(Number(soonest[0]?.due_ms)), changes: named.join(", "), count };
  return t(count > 0 ? "proposals.pending.many" : "proposals.pending.few", values);
}
