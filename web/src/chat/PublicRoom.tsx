// The room of a market or of a community. Everyone can read it; writing takes a trading key.

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { askToConnect, isContract, wallet } from "../account/session.ts";
import { t } from "../app/texts.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { moment } from "../ui/format.ts";
import { lazy } from "../ui/lazy.tsx";
import { Written } from "../ui/Written.tsx";
import { Composer } from "./Composer.tsx";
import { followed, markRead, unreadIn } from "./following.ts";
import { Icon } from "./Icon.tsx";
import { TIME_MS_MAX } from "./Message.tsx";
import { MessageList } from "./MessageList.tsx";
import { called, muted } from "./people.ts";
import { Quote } from "./Quote.tsx";
import { KEPT_MESSAGES_MAX, Room } from "./room.ts";
import { signTyping, useConversation } from "./speaking.ts";

const Pins = lazy(async () => (await import("./Search.tsx")).Pins);

export function PublicRoom({ name }: { name: string }) {
  const room = followed.value.get(name);
  return room ? <RoomContent room={room} /> : null;
}

/** The room of a listing or a proposal, which is followed only while it is shown. */
export function Discussion({ name }: { name: string }) {
  const room = useMemo(() => new Room(name), [name]);
  useLayoutEffect(() => room.close, [room]);
  return <RoomContent room={room} />;
}

function RoomContent({ room }: { room: Room }) {
  const conversation = useConversation(room);
  const lines = room.lines.value;
  const firstUnread = useMemo(() => unreadIn(room.name)[0]?.cid, [lines === null]);
  return (
    <div class="chat-room">
      <Pinned room={room} />
      {lines === null ? (
        <p class="empty messages">{room.problem.value ? "" : t("ui.loading")}</p>
      ) : (
        <MessageList
          room={conversation}
          lines={lines}
          firstUnread={firstUnread}
          onRead={(line) => markRead(room.name, line)}
        >
          <Older room={room} />
        </MessageList>
      )}
      <Notes room={room} own={conversation.own} />
      {conversation.own === null ? (
        <button type="button" class="chat-connect" onClick={askToConnect}>
          {isContract.value
            ? t("account.contract.noChat")
            : t(wallet.value ? "chat.enable" : "chat.connect")}
        </button>
      ) : (
        <Composer room={conversation} onTyping={() => signTyping(room.name)} />
      )}
    </div>
  );
}

function Older({ room }: { room: Room }) {
  const [isLoading, setLoading] = useState(false);
  const load = async () => {
    if (isLoading) return;
    setLoading(true);
    await room.loadOlder();
    setLoading(false);
  };
  if (room.older.value === "too many") {
    return <p class="empty">{t("chat.older.enough", { count: KEPT_MESSAGES_MAX })}</p>;
  }
  if (room.older.value === "none") {
    return room.lines.value?.length ? null : <p class="empty">{t("chat.empty")}</p>;
  }
  return (
    <button type="button" class="quiet messages-older" onClick={load}>
      {t(isLoading ? "ui.loading" : "chat.older")}
    </button>
  );
}

/** The last pin, which opens all of them. */
function Pinned({ room }: { room: Room }) {
  const [isOpen, setOpen] = useState(false);
  const pins = useMemo(() => room.timeline.pinned(), [room.lines.value]);
  if (pins[0] === undefined) return null;
  const line = room.timeline.line(pins[0]);
  return (
    <>
      <button type="button" class="quiet chat-pinned" onClick={() => setOpen(true)}>
        <Icon name="pin" />
        <span class={line ? "unseen" : ""}>{t("chat.pins.count", { count: pins.length })}</span>
        {line && <Quote line={line} />}
      </button>
      {isOpen && (
        <Dialog title={t("chat.pins")} onClose={() => setOpen(false)}>
          <Pins room={room} onClose={() => setOpen(false)} />
        </Dialog>
      )}
    </>
  );
}

/** What the reader has to know about the room now. Who is writing is not said aloud. */
function Notes({ room, own }: { room: Room; own: string | null }) {
  const nowMs = Date.now();
  const ban = own === null ? undefined : room.timeline.ban(own, nowMs)?.body;
  const writers = [...room.writing.value.keys()].filter(
    (who) => who !== own && !muted.value.includes(who) && !room.timeline.isBanned(who, nowMs),
  );
  return (
    <>
      {room.hasForgeries.value && <p class="chat-note warning">{t("chat.forged")}</p>}
      {room.problem.value && (
        <p class="chat-note problem" role="alert">
          <Written text={room.problem.value} />{" "}
          <button type="button" onClick={() => room.again()}>
            {t("ui.again")}
          </button>
        </p>
      )}
      {ban && ban.untilMs > nowMs && (
        <p class="chat-note warning">
          <Written
            text={t(ban.reason ? "chat.banned.because" : "chat.banned", {
              time: moment(Math.min(ban.untilMs, TIME_MS_MAX)),
              reason: ban.reason,
            })}
          />
        </p>
      )}
      <p class="chat-writing muted">
        {writers.length > 1 && t("chat.writing.many", { count: writers.length })}
        {writers.length === 1 && t("chat.writing.one", { who: called(writers[0] ?? "") })}
      </p>
    </>
  );
}
