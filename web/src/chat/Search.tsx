// Messages from all that a room keeps: those with some words, or the pinned ones.

import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { t } from "../app/texts.ts";
import { Field } from "../ui/Field.tsx";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { FOUND_MAX, type Found, pinned, search } from "./finding.ts";
import { MessageList } from "./MessageList.tsx";
import type { Room } from "./room.ts";
import { useConversation } from "./speaking.ts";

interface Props {
  room: Room;
  onClose: () => void;
}

export function Search({ room, onClose }: Props) {
  const [typed, setTyped] = useState("");
  const [query, ask] = useState({ words: "" });
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => field.current?.focus(), []);
  const found = useLoaded(async () => (query.words ? search(room, query.words) : null), [query]);
  const submit = (event: Event) => {
    event.preventDefault();
    ask({ words: typed.trim() });
  };
  const count = found.value?.lines.length ?? 0;
  const outcome = count === 0 ? "none" : count < FOUND_MAX ? "found" : "newest";
  return (
    <>
      <form class="chat-inline" onSubmit={submit}>
        <Field
          label={t("chat.search.words")}
          inputMode="search"
          inputRef={field}
          value={typed}
          onValue={setTyped}
        />
        <button type="submit" class="primary">
          {t("chat.search")}
        </button>
      </form>
      <p role="status" class="muted">
        {found.value && t(`chat.search.${outcome}`, { count })}
      </p>
      <Loaded from={found}>
        {(value) => value && <Results room={room} found={value} onClose={onClose} />}
      </Loaded>
    </>
  );
}

export function Pins({ room, onClose }: Props) {
  const found = useLoaded(() => pinned(room), [room]);
  return (
    <Loaded from={found}>
      {(value) =>
        value.lines.length === 0 ? (
          <p class="empty">{t("chat.pins.none")}</p>
        ) : (
          <Results room={room} found={value} onClose={onClose} />
        )
      }
    </Loaded>
  );
}

/** What is done with a result is seen in the room, so the dialog gives way to it. */
function Results({ room, found, onClose }: Props & { found: Found }) {
  const live = useConversation(room);
  const conversation = useMemo<typeof live>(
    () => ({
      ...live,
      timeline: found.timeline,
      say: (body, lastsMs) => {
        onClose();
        return live.say(body, lastsMs);
      },
    }),
    [live, found],
  );
  const about = live.draft.about.value;
  const before = useRef(about);
  useEffect(() => {
    if (about !== before.current) onClose();
  }, [about]);
  if (found.lines.length === 0) return null;
  return (
    <div class="chat-found">
      <MessageList room={conversation} lines={found.lines} />
    </div>
  );
}
