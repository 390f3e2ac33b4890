// One talk. With an account that has none yet, the first message begins it.

import type { Kept, Talk } from "@outcry/protocol/private";
import { useEffect, useMemo, useState } from "preact/hooks";
import { notifyError } from "../app/notices.ts";
import { CallButton } from "../calls/CallButton.tsx";
import { Composer } from "../chat/Composer.tsx";
import { Icon } from "../chat/Icon.tsx";
import { MessageList } from "../chat/MessageList.tsx";
import { called } from "../chat/people.ts";
import { Written } from "../ui/Written.tsx";
import { isDirect, PrivateConversation, titleOf } from "./conversation.ts";
import { Members } from "./Members.tsx";
import type { OpenRooms } from "./rooms.ts";
import { Invitation } from "./TalkList.tsx";
import { Trouble } from "./Trouble.tsx";
import { t } from "./texts.ts";

const PAGE_LINES = 50;
const TIMER_MS_MAX = 3_600_000;

interface Props {
  rooms: OpenRooms;
  id: string;
  onBack?: () => void;
}

export function TalkView({ rooms, id, onBack }: Props) {
  const { messenger, unsent, trouble } = rooms;
  const talk = rooms.talks.find((each) => each.id === id);
  const invited = rooms.invitations.find((each) => each.id === id);
  const room = useMemo(() => new PrivateConversation(messenger, id), [messenger, id]);
  const [count, setCount] = useState(PAGE_LINES);
  const [showsMembers, showMembers] = useState(false);
  const messages = useLasting(talk?.messages ?? []);
  const lines = room.linesOf(messages);
  const firstUnread = useMemo(() => messages.find((kept) => !kept.isRead)?.cid, [room]);
  const about = room.draft.about.value;
  useEffect(() => {
    if (about && !room.timeline.line(about.line.cid)) room.draft.about.value = null;
  });
  room.name = titleOf(talk ?? { id, name: "" });
  room.mayModerate = !isDirect(id) && talk?.owner === messenger.account;
  const markRead = () => {
    if (messages.some((kept) => !kept.isRead)) messenger.markRead(id).catch(notifyError);
  };
  return (
    <>
      <div class="chat-bar">
        {onBack && (
          <button type="button" class="quiet" aria-label={t("private.back")} onClick={onBack}>
            <Icon name="back" />
          </button>
        )}
        <h3 class="private-title">
          <Written text={room.name} />
        </h3>
        <span class="muted private-sending">{unsent > 0 && !trouble && t("private.sending")}</span>
        <CallButton calls={rooms.calls} talk={id} />
        {talk && (
          <button type="button" class="quiet" onClick={() => showMembers(true)}>
            {t("private.members")}
          </button>
        )}
      </div>
      <Trouble rooms={rooms} />
      <MessageList
        room={room}
        lines={lines.slice(-count)}
        firstUnread={firstUnread}
        onRead={markRead}
        announcesAll
      >
        {lines.length > count ? (
          <button
            type="button"
            class="quiet messages-older"
            onClick={() => setCount(count + PAGE_LINES)}
          >
            {t("chat.older")}
          </button>
        ) : (
          <p class="private-note muted">{t("private.encrypted")}</p>
        )}
      </MessageList>
      {talk && <Standing talk={talk} />}
      {invited && <Invitation rooms={rooms} invited={invited} onChoose={() => {}} />}
      <Composer room={room} />
      {talk && showsMembers && (
        <Members
          messenger={messenger}
          talk={talk}
          onClose={() => showMembers(false)}
          onLeft={() => onBack?.()}
        />
      )}
    </>
  );
}

/** Who will read what is written now, if that is not what the title says. */
function Standing({ talk: { id, members, absent } }: { talk: Talk }) {
  const standing = !isDirect(id)
    ? members.length === 1 && "alone"
    : !members.includes(id)
      ? "left"
      : members.length > 2
        ? "crowded"
        : absent.includes(id) && "absent";
  if (!standing) return null;
  const who = isDirect(id) ? called(id) : "";
  return <p class="private-note muted">{t(`private.standing.${standing}`, { who })}</p>;
}

/** The messages whose time is not over; the component is drawn anew when the next one ends. */
function useLasting(messages: Kept[]): Kept[] {
  const [lookedMs, look] = useState(0);
  const lasting = messages.filter(({ untilMs }) => untilMs === 0 || untilMs > Date.now());
  const nextMs = Math.min(...lasting.map(({ untilMs }) => untilMs || Infinity));
  useEffect(() => {
    const timer = setTimeout(() => look(Date.now()), Math.min(nextMs - Date.now(), TIMER_MS_MAX));
    return () => clearTimeout(timer);
  }, [nextMs, lookedMs]);
  return lasting;
}
