// The call that this browser is in: a tile for each person, and the controls.

import { useEffect, useRef, useState } from "preact/hooks";
import { notifyError } from "../app/notices.ts";
import { called } from "../chat/people.ts";
import { titleOf } from "../private/conversation.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { Written } from "../ui/Written.tsx";
import type { Call } from "./call.ts";
import type { CallRoom } from "./calls.ts";
import type { Kind, Link, Tracks } from "./link.ts";
import { Plans } from "./Plans.tsx";
import { FREE_PEOPLE_MAX } from "./roster.ts";
import { t } from "./texts.ts";

interface Props {
  call: Call;
  room: CallRoom;
  onLeave: () => void;
}

export function CallPanel({ call, room: { talk }, onLeave }: Props) {
  const [isSmall, setSmall] = useState(false);
  const [showsPlans, showPlans] = useState(false);
  const [{ account, starter, isVideo }, tracks] = [call.seat, call.tracks.value];
  const links = call.links.value.filter(({ state }) => state.value !== "closed");
  const failed = links.filter(({ state }) => state.value === "failed");
  const who = failed.map(({ seat }) => called(seat.account)).join(", ");
  const toggle = (kind: Kind) => (
    <button type="button" onClick={() => call.toggle(kind).catch(notifyError)}>
      {t(`calls.${kind}.${tracks[kind] ? "off" : "on"}`)}
    </button>
  );
  return (
    <section class={`card stack call-panel ${isSmall ? "small" : ""}`} aria-label={t("calls.call")}>
      <div class="call-head">
        <h2>
          <Written text={titleOf(talk)} />
        </h2>
        {!isSmall && starter === account && talk.members.length > FREE_PEOPLE_MAX && (
          <button type="button" class="quiet" onClick={() => showPlans(true)}>
            {t("calls.larger")}
          </button>
        )}
        <button type="button" class="quiet" onClick={() => setSmall(!isSmall)}>
          {t(isSmall ? "calls.expand" : "calls.shrink")}
        </button>
      </div>
      <ul class="call-tiles">
        <Tile
          name={t("calls.you")}
          note={tracks.audio ? "" : t("calls.muted")}
          audio={null}
          video={tracks.video}
        />
        {links.map((link) => (
          <LinkTile key={link.seat.account} link={link} />
        ))}
      </ul>
      {!isSmall && links.length === 0 && <p class="muted">{t("calls.alone")}</p>}
      {!isSmall && who && (
        <p class="problem" role="alert">
          {t("calls.unreachable", { who })}
        </p>
      )}
      <div class="call-buttons">
        {toggle("audio")}
        {!isSmall && isVideo && toggle("video")}
        <button type="button" class="sell" onClick={onLeave}>
          {t("calls.leave")}
        </button>
      </div>
      {showsPlans && (
        <Dialog title={t("calls.larger")} onClose={() => showPlans(false)}>
          <Plans account={account} />
        </Dialog>
      )}
    </section>
  );
}

function LinkTile({ link }: { link: Link }) {
  const [state, isSending, { audio, video }] = [
    link.state.value,
    link.isSending.value,
    link.received.value,
  ];
  const isConnected = state === "connected";
  const note = isConnected ? (isSending.audio ? "" : t("calls.muted")) : t(`calls.link.${state}`);
  const shown = isConnected && isSending.video ? video : null;
  return <Tile name={called(link.seat.account)} note={note} audio={audio} video={shown} />;
}

function Tile({ name, note, audio, video }: { name: string; note: string } & Tracks) {
  return (
    <li class="call-tile">
      {audio && <Player element="audio" track={audio} />}
      {video && <Player element="video" track={video} />}
      <p aria-live="polite">
        <Written text={name} /> <span class="muted">{note}</span>
      </p>
    </li>
  );
}

/** Plays one track. Sound has an element of its own, or it would wait for the first frame. */
function Player({ element: Element, track }: { element: Kind; track: MediaStreamTrack }) {
  const player = useRef<HTMLVideoElement>(null);
  useEffect(() => {
    if (player.current) player.current.srcObject = new MediaStream([track]);
  }, [track]);
  return <Element ref={player} autoPlay playsInline muted={Element === "video"} />;
}
