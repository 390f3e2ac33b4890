// Who is in a talk, by their whole addresses, and what the reader can do about it.

import type { Messenger, Talk } from "@outcry/protocol/private";
import { useState } from "preact/hooks";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { accountNamed } from "../account/names.ts";
import { called } from "../chat/people.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { Asking } from "./Asking.tsx";
import { isDirect } from "./conversation.ts";
import { t } from "./texts.ts";

interface Props {
  messenger: Messenger;
  talk: Talk;
  onClose: () => void;
  onLeft: () => void;
}

export function Members({ messenger, talk, onClose, onLeft }: Props) {
  const { isBusy, problem, run } = useAttempt();
  const [isLeaving, setLeaving] = useState(false);
  const invite = async (who: string) =>
    messenger.invite(talk.id, (await accountNamed(who)).toLowerCase());
  const leave = () => messenger.leave(talk.id).then(onLeft);
  return (
    <Dialog title={t("private.members")} onClose={onClose}>
      <p class="muted">{t("private.members.about")}</p>
      <ul class="private-members">
        {talk.members.map((account) => (
          <Member key={account} messenger={messenger} talk={talk} account={account} />
        ))}
      </ul>
      {talk.owner === messenger.account && !isDirect(talk.id) && (
        <Asking
          label={t("private.invite.who")}
          hint={t("private.who")}
          deed={t("private.invite")}
          act={invite}
        />
      )}
      {isLeaving && <p class="warning">{t("private.leave.about")}</p>}
      <Problem text={problem} />
      <button
        type="button"
        disabled={isBusy}
        onClick={() => (isLeaving ? run(leave) : setLeaving(true))}
      >
        {t(isLeaving ? "private.leave.sure" : "private.leave")}
      </button>
    </Dialog>
  );
}

function Member({
  messenger,
  talk,
  account,
}: Pick<Props, "messenger" | "talk"> & { account: string }) {
  const { isBusy, problem, run } = useAttempt();
  const [isCalled, setCalled] = useState(false);
  const [isOwn, mayDecide] = [account === messenger.account, talk.owner === messenger.account];
  const call = () => messenger.invite(talk.id, account).then(() => setCalled(true));
  const remove = () => messenger.remove(talk.id, account);
  return (
    <li>
      <div class="row">
        <b>{isOwn ? t("private.member.you") : called(account)}</b>
        {account === talk.owner && <span class="badge">{t("private.member.founder")}</span>}
        {talk.absent.includes(account) && <span class="badge">{t("private.member.absent")}</span>}
      </div>
      <code class="muted">{account}</code>
      <div class="row">
        {(isOwn || mayDecide) && (
          <button type="button" disabled={isBusy || isCalled} onClick={() => run(call)}>
            {t(isCalled ? "private.called" : isOwn ? "private.call.own" : "private.call")}
          </button>
        )}
        {mayDecide && !isOwn && !isDirect(talk.id) && (
          <button type="button" disabled={isBusy} onClick={() => run(remove)}>
            {t("private.remove")}
          </button>
        )}
      </div>
      <Problem text={problem} />
    </li>
  );
}
