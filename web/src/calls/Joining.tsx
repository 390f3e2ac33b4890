// The dialog before every call, with the warning about IP addresses.

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { explain } from "../app/notices.ts";
import { called } from "../chat/people.ts";
import { useLoaded } from "../ui/loading.tsx";
import { iceServers } from "./call.ts";
import type { CallRoom, Calls, Terms } from "./calls.ts";
import { canCall, capture } from "./devices.ts";
import type { Kind, Tracks } from "./link.ts";
import { Plans } from "./Plans.tsx";
import { FREE_PEOPLE_MAX, PEOPLE_MAX } from "./roster.ts";
import type { Seat } from "./signals.ts";
import { peopleMaxOf } from "./subscriptions.ts";
import { t } from "./texts.ts";

export function Joining({ calls, room: { talk, seats } }: { calls: Calls; room: CallRoom }) {
  const others = seats.filter(({ account }) => account !== calls.account);
  const [first] = others;
  const servers = useLoaded(iceServers, []).value;
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  const closing = useMemo(() => new AbortController(), []);
  useLayoutEffect(() => () => closing.abort(), []);
  const join = async (...kinds: Kind[]) => {
    const tracks: Tracks = { audio: null, video: null };
    setBusy(true);
    setProblem("");
    try {
      const wanted = first ?? { starter: calls.account, isVideo: kinds.includes("video") };
      const terms = await admission(wanted, others.length);
      for (const kind of kinds) tracks[kind] = await capture(kind);
      closing.signal.throwIfAborted();
      calls.join(talk.id, terms, tracks);
      calls.proposed.value = null;
    } catch (error) {
      for (const track of Object.values(tracks)) track?.stop();
      setProblem(explain(error));
      setBusy(false);
    }
  };
  if (!canCall()) return <p>{t("calls.unsupported")}</p>;
  const verb = first ? "join" : "start";
  const isStarter = !first || first.starter === calls.account;
  return (
    <>
      <p class="call-warning">{t("calls.warning")}</p>
      {servers && <p class="muted">{t(servers.length ? "calls.servers" : "calls.noServers")}</p>}
      {first && (
        <p>{t("calls.present", { who: others.map((one) => called(one.account)).join(", ") })}</p>
      )}
      {calls.active.value && <p>{t("calls.leavesOther")}</p>}
      {isStarter && talk.members.length > FREE_PEOPLE_MAX && (
        <details>
          <summary>{t("calls.plans.summary")}</summary>
          <Plans account={calls.account} />
        </details>
      )}
      {problem && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <div class="call-buttons">
        <button type="button" class="primary" disabled={isBusy} onClick={() => join("audio")}>
          {t(`calls.${verb}.audio`)}
        </button>
        {first?.isVideo !== false && (
          <button
            type="button"
            class="primary"
            disabled={isBusy}
            onClick={() => join("audio", "video")}
          >
            {t(`calls.${verb}.video`)}
          </button>
        )}
      </div>
    </>
  );
}

/** The terms of a call with so many people `present`. Throws if it has no place for one more. */
async function admission(
  { starter, isVideo }: Pick<Seat, "starter" | "isVideo">,
  present: number,
): Promise<Terms> {
  if (present >= PEOPLE_MAX) throw new Error(t("calls.full", { count: PEOPLE_MAX }));
  const peopleMax = await peopleMaxOf(starter, isVideo);
  if (present < peopleMax) return { starter, isVideo, peopleMax };
  const plan = t(isVideo ? "calls.plan.group_video" : "calls.plan.premium_chat");
  throw new Error(t("calls.needsPlan", { who: called(starter), plan }));
}
