// A purchase's private room: the messages of all its groups, and the group to write in.

import type { PurchaseView } from "@outcry/protocol";
import { byPlace } from "@outcry/protocol/chat";
import type { Talk } from "@outcry/protocol/private";
import { useEffect } from "preact/hooks";
import { Problem } from "../../account/attempt.tsx";
import { explain, notifyError } from "../../app/notices.ts";
import { PrivateRooms } from "../../private/PrivateRooms.tsx";
import { type OpenRooms, rooms } from "../../private/rooms.ts";
import { TalkView } from "../../private/TalkView.tsx";
import { useLoaded } from "../../ui/loading.tsx";
import { ActionForm } from "../controls.tsx";
import { t } from "../texts.ts";
import {
  foundGroup,
  gatherParties,
  groupsOf,
  invitationsOf,
  isFounding,
  missingIn,
} from "./groups.ts";
import { partiesOf } from "./roles.ts";

const RETRY_MS = 15_000; // a party without a key that may chat is invited again so often

export function Room({ purchase }: { purchase: PurchaseView }) {
  const now = rooms.value;
  // Unless the rooms are open, their own view says why.
  return now.kind === "open" ? <OpenRoom now={now} purchase={purchase} /> : <PrivateRooms />;
}

function OpenRoom({ now, purchase }: { now: OpenRooms; purchase: PurchaseView }) {
  const groups = groupsOf(now, purchase);
  const [invitation] = invitationsOf(now, purchase);
  const gather = () => gatherParties({ ...now, ...now.messenger.overview() }, purchase);
  const { error } = useLoaded(gather, [invitation, isFounding.value, `${partiesOf(purchase)}`], {
    everyMs: RETRY_MS,
  });
  const usable =
    groups.find((group) => missingIn(group, purchase).length === 0) ??
    groups.find(({ owner }) => owner === now.messenger.account);
  // The others could not read what is written before they are invited.
  const spoken = isFounding.value ? undefined : (usable ?? groups[0]);
  return (
    <>
      {purchase.arbiter && <p class="report-note">{t("shop.room.arbiter")}</p>}
      {spoken && <Merged now={now} groups={groups} spoken={spoken} />}
      <Problem text={error ? explain(error) : ""} />
      {!usable && !invitation && (
        <div hidden={isFounding.value}>
          <ActionForm verb={t("shop.room.found")} work={() => foundGroup(purchase)}>
            <p class="muted">{t("shop.room.incomplete")}</p>
          </ActionForm>
        </div>
      )}
      {isFounding.value && <p class="empty">{t("ui.loading")}</p>}
    </>
  );
}

function Merged({ now, groups, spoken }: { now: OpenRooms; groups: Talk[]; spoken: Talk }) {
  const messages = groups.flatMap((group) => group.messages).sort(byPlace);
  const unread = groups.find((one) => one !== spoken && one.messages.some(({ isRead }) => !isRead));
  useEffect(() => {
    if (unread) now.messenger.markRead(unread.id).catch(notifyError);
  }, [unread?.id, messages.length]);
  return (
    <div class="shop-room">
      <div class="chat-room private">
        <TalkView
          key={spoken.id}
          rooms={{ ...now, talks: [{ ...spoken, messages }] }}
          id={spoken.id}
        />
      </div>
    </div>
  );
}
