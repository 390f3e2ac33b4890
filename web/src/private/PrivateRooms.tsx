// Direct messages and groups: the list of talks, or one of them.

import { effect, signal } from "@preact/signals";
import { address, askToConnect } from "../account/session.ts";
import { noteUseOf } from "../app/later.ts";
import { Failure } from "../ui/Guarded.tsx";
import { isDirect } from "./conversation.ts";
import { claimRooms, rooms } from "./rooms.ts";
import { TalkList } from "./TalkList.tsx";
import { TalkView } from "./TalkView.tsx";
import { talkWith } from "./talk.ts";
import { t } from "./texts.ts";
import "./private.css";

/** The id of the talk that is shown. */
const chosen = signal<string | null>(null);

function choose(id: string | null): void {
  chosen.value = id;
}

address.subscribe(() => choose(null));
effect(() => {
  if (talkWith.value === null || rooms.value.kind !== "open") return;
  const account = talkWith.value.toLowerCase();
  choose(account === rooms.value.messenger.account ? null : account);
  talkWith.value = null;
});

noteUseOf("rooms");

export function PrivateRooms() {
  const now = rooms.value;
  if (now.kind === "failed") return <Failure error={now.error} again={claimRooms} />;
  if (now.kind !== "open") return <Closed why={now.kind} />;
  const id = chosen.value;
  const isThere = id !== null && (isDirect(id) || now.talks.some((talk) => talk.id === id));
  return (
    <div class="chat-room private">
      {isThere ? (
        <TalkView key={id} rooms={now} id={id} onBack={() => choose(null)} />
      ) : (
        <TalkList rooms={now} onChoose={choose} />
      )}
    </div>
  );
}

function Closed({ why }: { why: "keyless" | "opening" | "elsewhere" }) {
  return (
    <div class="empty">
      <p>{t(`private.${why}`)}</p>
      {why !== "opening" && (
        <button type="button" onClick={why === "keyless" ? askToConnect : claimRooms}>
          {t(`private.${why}.next`)}
        </button>
      )}
    </div>
  );
}
