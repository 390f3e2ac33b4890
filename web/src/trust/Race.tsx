// The picture of a proof: when each validator reported the order and its neighbours, and the block.

import type { PlaceProof, Report, Witness } from "@outcry/protocol/proof";
import { tamed } from "../ui/Written.tsx";
import { t } from "./texts.ts";

// Heights are in pixels and widths in percent, so that text keeps its size on a phone.
const LANE_PX = 30;
const HEAD_PX = 22;
const BLOCK_PX = 64;
const [LANE_FROM, LANE_TO] = [19, 81];
const MARK_GAP = 6;
const BESIDE_MAX = 3; // marks on either side of the order
const CELLS_MAX = 9;
const NAME_CHARS_MAX = 9;

export function reportOf(witness: Witness, proof: PlaceProof): Report | undefined {
  return witness.reports.find(({ position }) => position === proof.position);
}

/** Who has reported the order first, by the validators' own clocks. */
export function firstOf(proof: PlaceProof): Witness | undefined {
  const timeOf = (witness: Witness) => reportOf(witness, proof)?.timeMs ?? 0;
  const reporters = proof.witnesses.filter((witness) => reportOf(witness, proof));
  return reporters.sort((one, other) => timeOf(one) - timeOf(other))[0];
}

export function Race({ proof }: { proof: PlaceProof }) {
  const { witnesses } = proof;
  const first = firstOf(proof);
  const firstMs = (first && reportOf(first, proof)?.timeMs) ?? 0;
  const lateMs = (witness: Witness) => (reportOf(witness, proof)?.timeMs ?? firstMs) - firstMs;
  const spanMs = Math.max(1, ...witnesses.map(lateMs));
  const delays = witnesses.map((witness) => {
    if (!reportOf(witness, proof)) return t("trust.race.none");
    if (witness === first) return t("trust.race.first");
    return t("trust.race.later", { ms: lateMs(witness) });
  });
  const spoken = witnesses.map(({ name }, lane) => `${tamed(name)}: ${delays[lane]}`).join(", ");
  const top = HEAD_PX + LANE_PX * witnesses.length;
  return (
    <figure class="race">
      <svg width="100%" height={top + BLOCK_PX} role="img" aria-label={spoken}>
        <text x={`${LANE_FROM}%`} y={12} class="note">
          {t("trust.race.axis")}
        </text>
        {witnesses.map((witness, lane) => (
          <g key={witness.place} transform={`translate(0 ${HEAD_PX + LANE_PX * (lane + 0.5)})`}>
            <Lane witness={witness} proof={proof} lateness={lateMs(witness) / spanMs} />
            <text x="100%" class={witness === first ? "end first" : "end note"}>
              {delays[lane]}
            </text>
          </g>
        ))}
        <g transform={`translate(0 ${top + BLOCK_PX / 2})`}>
          <Cells proof={proof} />
        </g>
      </svg>
      <figcaption class="muted">{t("trust.race.caption")}</figcaption>
    </figure>
  );
}

interface LaneProps {
  witness: Witness;
  proof: PlaceProof;
  /** From 0 for the first report of the order to 1 for the last. */
  lateness: number;
}

/** The order stands at its time, and its neighbours beside it in the validator's sequence. */
function Lane({ witness, proof, lateness }: LaneProps) {
  const own = witness.reports.findIndex(({ position }) => position === proof.position);
  const margin = MARK_GAP * (BESIDE_MAX + 0.5);
  const centre = LANE_FROM + margin + lateness * (LANE_TO - LANE_FROM - 2 * margin);
  const name = tamed(witness.name);
  return (
    <>
      <text>{name.length > NAME_CHARS_MAX ? `${name.slice(0, NAME_CHARS_MAX - 1)}…` : name}</text>
      <line x1={`${LANE_FROM}%`} x2={`${LANE_TO}%`} />
      {witness.reports.map(({ position }, rank) => {
        if (own < 0 || Math.abs(rank - own) > BESIDE_MAX) return null;
        const x = `${centre + MARK_GAP * (rank - own)}%`;
        return (
          <g key={position} class={rank === own ? "mark own" : "mark"}>
            <circle cx={x} r={9.5} />
            <text x={x}>{position + 1}</text>
          </g>
        );
      })}
    </>
  );
}

/** The block's envelopes around the order. */
function Cells({ proof: { height, position, envelopes } }: { proof: PlaceProof }) {
  const from = Math.max(0, Math.min(position - (CELLS_MAX >> 1), envelopes.length - CELLS_MAX));
  const width = (LANE_TO - LANE_FROM) / CELLS_MAX;
  return (
    <>
      <line x2="100%" y1={-22} y2={-22} class="rule" />
      <text y={-2}>{t("trust.race.block")}</text>
      <text y={14} class="note">
        {height}
      </text>
      {envelopes.slice(from, from + CELLS_MAX).map((id, cell) => (
        <g key={id} class={from + cell === position ? "mark own" : "mark"}>
          <rect x={`${LANE_FROM + width * cell}%`} y={-8} width={`${width - 0.6}%`} height={28} />
          <text x={`${LANE_FROM + width * (cell + 0.5) - 0.3}%`} y={6}>
            {from + cell + 1}
          </text>
        </g>
      ))}
      <text x="100%" y={6} class="end note">
        {t("trust.race.place", { place: position + 1, count: envelopes.length })}
      </text>
    </>
  );
}
