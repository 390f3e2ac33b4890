// The dialog of the second opinion: what each node has said, and what that is worth.

import { addedNodes, api, network } from "../app/connection.ts";
import { NewNode } from "../app/Nodes.tsx";
import { clock } from "../ui/format.ts";
import { Written } from "../ui/Written.tsx";
import { Command } from "./Command.tsx";
import { agreeing, type Comparison, comparisons } from "./comparisons.ts";
import { commandLine } from "./shell.ts";
import { t } from "./texts.ts";

export function Opinions() {
  const found = comparisons.value ?? [];
  const nodes = [...new Set([api.node, ...agreeing.value])].join(",");
  const hasOwn = found.some(({ nodes }) => addedNodes.value.includes(nodes[1]));
  return (
    <div class="stack">
      <p>{t("trust.opinion.about")}</p>
      {found.length === 0 && <p class="warning">{t("trust.opinion.alone")}</p>}
      {found.map((comparison) => (
        <Verdict key={comparison.nodes.join()} {...comparison} />
      ))}
      {found.length > 0 && !hasOwn && <p class="muted">{t("trust.opinion.named")}</p>}
      <NewNode />
      <h3>{t("trust.page")}</h3>
      <p>{t("trust.page.about")}</p>
      <Command text={commandLine(network.id, ["page", "--node", nodes])} />
      <p class="muted">{t("trust.page.network")}</p>
    </div>
  );
}

function Verdict({ nodes, opinion, timeMs }: Comparison) {
  const time = clock(timeMs);
  return (
    <section class={`opinion ${opinion.verdict}`}>
      <h3>
        <Written text={nodes[1]} />
      </h3>
      {opinion.verdict === "agrees" && (
        <>
          <p>{t("trust.agrees", { time, epoch: opinion.epoch, height: opinion.height })}</p>
          <code class="muted">{opinion.root}</code>
        </>
      )}
      {opinion.verdict === "unchecked" && <p>{t(`trust.unchecked.${opinion.why}`, { time })}</p>}
      {opinion.verdict === "differs" && (
        <p>{t(`trust.differs.${opinion.about}`, { time, at: "at" in opinion ? opinion.at : 0 })}</p>
      )}
      {"said" in opinion &&
        opinion.said.map((hash, at) => (
          <p key={hash}>
            <Written text={nodes[at] ?? ""} /> <code class="muted">{hash}</code>
          </p>
        ))}
    </section>
  );
}
