// All validators: their power, their score, and who is away or jailed.

import type { ListingView, ScoreView, Status, ValidatorView } from "@outcry/protocol";
import { api, network } from "../app/connection.ts";
import { linkTo } from "../app/route.ts";
import { NOTHING } from "../market/figures.ts";
import { amount } from "../ui/format.ts";
import { useLoaded } from "../ui/loading.tsx";
import { ppmOf, Share } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { tamed, Written } from "../ui/Written.tsx";
import { explorerLink, Link } from "./links.tsx";
import { doneText, scorePpm } from "./Score.tsx";
import { hasText, t } from "./texts.ts";

const SCORES_MS = 60_000; // a node replays an epoch for them, and does that only now and then
const SCORES_MAX = 64; // no set is larger

export function Validators({ status, listing }: { status: Status; listing: ListingView }) {
  const scores = useLoaded(() => readScores(listing), [listing.epoch], { everyMs: SCORES_MS });
  const led = ({ operator }: ValidatorView) => {
    const duty = scores.value?.get(operator)?.duties.find(({ name }) => name === "propose");
    return duty ? doneText(duty) : NOTHING;
  };
  const decimals = network.token(listing.stake_token)?.decimals ?? 0;
  const columns: Column<ValidatorView>[] = [
    {
      title: t("network.validator"),
      cell: ({ name, operator }) => (
        <a href={explorerLink("validator", operator)}>
          <Written text={name} />
        </a>
      ),
    },
    { title: t("network.state"), cell: (one) => <State validator={one} status={status} /> },
    { title: t("network.operator"), cell: ({ operator }) => <Link to="account" id={operator} /> },
    {
      title: t("network.power"),
      kind: "number",
      cell: ({ power }) => <Share ppm={ppmOf(power, listing.power_total)} />,
    },
    {
      title: t("network.score"),
      kind: "number",
      cell: ({ score }) => <Share ppm={scorePpm(score)} tone="up" />,
    },
    { title: t("network.led"), kind: "number", cell: led },
    {
      title: t("network.stake", { token: tamed(listing.stake_token) }),
      kind: "number",
      cell: ({ stake }) => amount(stake, decimals, 0),
    },
  ];
  return (
    <>
      <Table
        label={t("network.validators")}
        columns={columns}
        rows={[...listing.in_force, ...listing.others]}
        keyOf={({ operator }) => operator}
        empty={null}
        stacks
      />
      {listing.omitted > 0 && (
        <a href={linkTo("staking")}>
          {t("network.validators.omitted", { count: listing.omitted })}
        </a>
      )}
      <p class="report-note">{t("network.validators.about")}</p>
    </>
  );
}

export function State({ validator, status }: { validator: ValidatorView; status: Status }) {
  const [state, tone] = stateOf(validator, status);
  const key = `network.state.${state}`;
  const text = hasText(key) ? t(key, { epoch: validator.jailed_until }) : tamed(state);
  return (
    <span class={`network-state ${tone}`} title={tamed(validator.reason) || undefined}>
      {text}
    </span>
  );
}

function stateOf({ name, status }: ValidatorView, node: Status): [state: string, tone: string] {
  if (node.accused.includes(name)) return ["accused", "down"];
  if (status === "jailed") return [status, "down"];
  if (node.passed_over.includes(name)) return ["away", "warning"];
  return [status, status === "voting" ? "up" : "muted"];
}

/** By operator. One after the other, so that the node's first look serves them all. */
async function readScores({ in_force }: ListingView): Promise<Map<string, ScoreView | null>> {
  const scores = new Map<string, ScoreView | null>();
  for (const { operator } of in_force.slice(0, SCORES_MAX)) {
    const path = `/v1/validators/${encodeURIComponent(operator)}/score`;
    scores.set(operator, await api.get<ScoreView>(path).catch(() => null)); // its own view says why
  }
  return scores;
}
