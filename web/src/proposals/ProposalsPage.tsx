// The proposals to change parameters, and the values in force. #/proposals/7 shows one proposal.

import { type ProposalList, type ProposalView, queries } from "@outcry/protocol";
import { api, network } from "../app/connection.ts";
import { place } from "../app/place.ts";
import { linkTo } from "../app/route.ts";
import { Discussion } from "../chat/PublicRoom.tsx";
import { span } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { Parameters } from "./Parameters.tsx";
import { Proposal } from "./Proposal.tsx";
import { t } from "./texts.ts";
import { byUrgency } from "./wording.ts";
import "./proposals.css";

const REFRESH_MS = 5_000;

export function ProposalsPage() {
  const [number] = place.value.parts;
  const show = (list: ProposalList) => {
    if (!network.genesis.exchange.staking) return <p class="empty">{t("proposals.fixed")}</p>;
    if (!number) return <Overview {...list} />;
    return <Detail proposal={list.proposals.find((one) => `${one.number}` === number)} />;
  };
  return (
    <div class="report proposals">
      <h1>{t("app.page.proposals")}</h1>
      <Loaded
        from={useLoaded(() => queries.governance.proposals(api), [], { everyMs: REFRESH_MS })}
      >
        {show}
      </Loaded>
    </div>
  );
}

function Overview({ proposals, notice_ms }: ProposalList) {
  return (
    <>
      <p class="muted">
        {t("proposals.about")}{" "}
        {t(notice_ms ? "proposals.notice" : "proposals.noNotice", {
          time: span(Number(notice_ms)),
        })}
      </p>
      {proposals.length === 0 && <p class="card empty">{t("proposals.none")}</p>}
      {byUrgency(proposals).map((one) => (
        <Proposal key={one.number} proposal={one}>
          <a href={`${linkTo("proposals")}/${one.number}`}>
            {t("proposals.discuss", { number: one.number })}
          </a>
        </Proposal>
      ))}
      <Parameters />
    </>
  );
}

function Detail({ proposal }: { proposal: ProposalView | undefined }) {
  const back = <a href={linkTo("proposals")}>{t("proposals.all")}</a>;
  if (!proposal)
    return (
      <p class="empty">
        {t("proposals.unknown")} {back}
      </p>
    );
  return (
    <>
      <Proposal proposal={proposal}>{back}</Proposal>
      <Card title={t("proposals.discussion")} columns={3}>
        <div class="proposal-room">
          <Discussion name={proposal.room} />
        </div>
      </Card>
    </>
  );
}
