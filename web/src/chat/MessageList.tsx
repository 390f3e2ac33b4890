// The messages of a room, oldest first. The list follows new ones while the reader is at its end.
// It is one stop for the Tab key: arrow keys move from message to message.

import type { Line } from "@outcry/protocol/chat";
import { type ComponentChildren, Fragment } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../app/texts.ts";
import { tamed } from "../ui/Written.tsx";
import type { Conversation } from "./conversation.ts";
import { calls, Message, type Opened } from "./Message.tsx";
import { MessageDialog } from "./MessageDialog.tsx";
import { called, muted } from "./people.ts";
import { gist } from "./Quote.tsx";
import { useRoving } from "./roving.ts";
import { useScrolling } from "./scrolling.ts";
import "./chat.css";

const FOLLOWS_MS_MAX = 120_000; // a later message of the same author repeats the name
const ANNOUNCED_PAUSE_MS = 5_000; // between two messages that a screen reader is told of

interface Props {
  room: Conversation;
  lines: readonly Line[];
  /** What stands above the first message, such as a button for older ones. */
  children?: ComponentChildren;
  /** The CID of the first message that the reader had not seen on entering. */
  firstUnread?: string;
  /** Hears that the reader has the newest line in sight. */
  onRead?: (line: Line) => void;
  /** Screen readers are told of every message, not only of those that call the reader. */
  announcesAll?: boolean;
}

/** Give it a `key` for each room. */
export function MessageList({ room, lines, children, firstUnread, onRead, announcesAll }: Props) {
  const log = useRef<HTMLDivElement>(null);
  const [opened, open] = useState<Opened | null>(null);
  const shown = lines.filter((line) => !muted.value.includes(line.account));
  const newest = shown.at(-1);
  const { isAtEnd, toEnd } = useScrolling(log);
  const isInSight = usePageInSight();
  useRoving(log);
  useLayoutEffect(() => {
    if (newest?.account === room.own) toEnd();
  }, [newest?.cid]);
  useEffect(() => {
    const last = lines.at(-1);
    if (last && isAtEnd && isInSight) onRead?.(last);
  }, [lines, isAtEnd, isInSight]); // a message whose keys came late stands above the last one
  return (
    <div class="messages">
      <div
        ref={log}
        role="log"
        aria-live="off"
        aria-label={t("chat.log", { room: tamed(room.name) })}
      >
        <div>
          {children}
          {shown.map((line, at) => (
            <Fragment key={line.cid}>
              {line.cid === firstUnread && <p class="unread-line">{t("chat.unread.line")}</p>}
              <Message
                room={room}
                line={line}
                quoted={line.answers === null ? null : room.timeline.line(line.answers)}
                follows={line.cid !== firstUnread && follows(line, shown[at - 1])}
                open={open}
              />
            </Fragment>
          ))}
        </div>
      </div>
      {!isAtEnd && (
        <button type="button" class="messages-end" onClick={toEnd}>
          {t("chat.toEnd")}
        </button>
      )}
      <Announcer line={shown.findLast((line) => isNews(line, room, announcesAll))} />
      {opened && room.timeline.line(opened.line.cid) && (
        <MessageDialog key={opened.is} room={room} opened={opened} open={open} />
      )}
    </div>
  );
}

function follows(line: Line, above: Line | undefined): boolean {
  return line.account === above?.account && Math.abs(line.timeMs - above.timeMs) < FOLLOWS_MS_MAX;
}

function isNews(line: Line, room: Conversation, announcesAll = false): boolean {
  return announcesAll ? line.account !== room.own : calls(line, room);
}

/** Says a line aloud, but no history, and not more often than a listener can bear. */
function Announcer({ line }: { line: Line | undefined }) {
  const [announcement, announce] = useState("");
  const clock = useRef({ enteredMs: Date.now(), toldMs: 0 }).current;
  useEffect(() => {
    if (!line || line.timeMs < clock.enteredMs) return;
    const timer = setTimeout(
      () => {
        clock.toldMs = Date.now();
        announce(t("chat.announce", { who: called(line.account), text: tamed(gist(line)) }));
      },
      Math.max(0, clock.toldMs + ANNOUNCED_PAUSE_MS - Date.now()),
    );
    return () => {
      clearTimeout(timer);
      announce(""); // the line may have ended, or been taken back
    };
  }, [line?.cid]);
  return (
    <p class="unseen" aria-live="polite">
      {announcement}
    </p>
  );
}

function usePageInSight(): boolean {
  const [isInSight, setInSight] = useState(!document.hidden);
  useEffect(() => {
    const look = () => setInSight(!document.hidden);
    document.addEventListener("visibilitychange", look);
    return () => document.removeEventListener("visibilitychange", look);
  }, []);
  return isInSight;
}
