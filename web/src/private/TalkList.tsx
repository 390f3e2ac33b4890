// The talks and invitations of this device, and how a new one begins.

import type { Invited, Talk } from "@outcry/protocol/private";
import { useState } from "preact/hooks";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { accountNamed } from "../account/names.ts";
import { called } from "../chat/people.ts";
import { Address } from "../ui/Address.tsx";
import { Dialog } from "../ui/Dialog.tsx";
import { tamed, Written } from "../ui/Written.tsx";
import { Asking } from "./Asking.tsx";
import { isDirect, titleOf } from "./conversation.ts";
import { type OpenRooms, unreadIn } from "./rooms.ts";
import { Trouble } from "./Trouble.tsx";
import { t } from "./texts.ts";

interface Props {
  rooms: OpenRooms;
  onChoose: (id: string) => void;
}

export function TalkList({ rooms, onChoose }: Props) {
  const { messenger, talks, invitations } = rooms;
  const [isFounding, setFounding] = useState(false);
  const open = async (who: string) => {
    const account = (await accountNamed(who)).toLowerCase();
    if (account === messenger.account) throw new Error(t("private.yourself"));
    onChoose(account);
  };
  const found = async (name: string) => onChoose(await messenger.found(name.replace(/^\+/, "")));
  return (
    <>
      <div class="private-start">
        <Asking
          label={t("private.to")}
          hint={t("private.who")}
          deed={t("private.open")}
          act={open}
        />
      </div>
      <Trouble rooms={rooms} />
      <div class="private-list">
        <ul class="chat-rooms" aria-label={t("private.talks")}>
          {invitations.map((invited) => (
            <li key={invited.group}>
              <Invitation rooms={rooms} invited={invited} onChoose={onChoose} />
            </li>
          ))}
          {talks.map((talk) => (
            <li key={talk.id}>
              <Entry talk={talk} onChoose={onChoose} />
            </li>
          ))}
        </ul>
        {talks.length + invitations.length === 0 && <p class="empty">{t("private.none")}</p>}
        <button type="button" class="quiet" onClick={() => setFounding(true)}>
          {t("private.found")}
        </button>
      </div>
      {isFounding && (
        <Dialog title={t("private.found")} onClose={() => setFounding(false)}>
          <p class="muted">{t("private.found.about")}</p>
          <Asking label={t("private.found.name")} deed={t("private.found.do")} act={found} />
        </Dialog>
      )}
    </>
  );
}

function Entry({ talk, onChoose }: { talk: Talk; onChoose: Props["onChoose"] }) {
  const count = unreadIn(talk.messages);
  return (
    <button type="button" class="chat-rooms-enter" onClick={() => onChoose(talk.id)}>
      <span class="private-title">
        <Written text={titleOf(talk)} />
      </span>
      <span class="muted">
        {isDirect(talk.id)
          ? called(talk.id).startsWith("0x") || <Address hex={talk.id} />
          : t("private.by", { who: called(talk.owner) })}
      </span>
      {count > 0 && (
        <span class="chat-count" role="img" aria-label={t("private.unread", { count })}>
          {count}
        </span>
      )}
    </button>
  );
}

export function Invitation({ rooms, invited, onChoose }: Props & { invited: Invited }) {
  const { isBusy, problem, run } = useAttempt();
  const { id, group, account } = invited;
  const values = { who: called(account), room: tamed(titleOf(invited)) };
  const isToTalk = id === account;
  const accept = async () => {
    await rooms.messenger.join(group);
    onChoose(id);
  };
  const decline = () => rooms.messenger.decline(group);
  return (
    <div class="private-invitation">
      <p title={account}>
        <Written text={t(isToTalk ? "private.invited.direct" : "private.invited", values)} />
      </p>
      <button type="button" class="primary" disabled={isBusy} onClick={() => run(accept)}>
        {t("private.accept")}
      </button>
      <button type="button" class="quiet" disabled={isBusy} onClick={() => run(decline)}>
        {t("private.decline")}
      </button>
      <Problem text={problem} />
    </div>
  );
}
