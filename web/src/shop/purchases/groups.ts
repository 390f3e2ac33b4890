// A purchase's private room is the groups that its parties have founded under its name.

import type { PurchaseView } from "@outcry/protocol";
import { pause } from "@outcry/protocol";
import type { Talk } from "@outcry/protocol/private";
import { signal } from "@preact/signals";
import { type OpenRooms, rooms } from "../../private/rooms.ts";
import { t } from "../texts.ts";
import { partiesOf } from "./roles.ts";

const OPENING_MS_MAX = 30_000; // then no group is founded
const LOOK_MS = 100;

export const isFounding = signal(false);

/** The purchase's groups. First is that in which others spoke last, for their devices are there. */
export function groupsOf({ talks, messenger }: OpenRooms, purchase: PurchaseView): Talk[] {
  const heardMs = ({ messages }: Talk) =>
    messages.findLast(({ account }) => account !== messenger.account)?.timeMs ?? 0;
  return talks
    .filter(({ name, id }) => belongs(purchase, name, id))
    .sort((one, other) => heardMs(other) - heardMs(one));
}

export function invitationsOf({ invitations }: OpenRooms, purchase: PurchaseView): string[] {
  return invitations.flatMap(({ name, group }) => (belongs(purchase, name, group) ? [group] : []));
}

export function missingIn({ members }: Talk, purchase: PurchaseView): string[] {
  return partiesOf(purchase).filter((party) => !members.includes(party));
}

/** Found a group with all parties, and post those of the texts that are not empty. */
export async function foundGroup(purchase: PurchaseView, texts: string[] = []): Promise<void> {
  isFounding.value = true;
  try {
    const { messenger } = await openRooms();
    const id = await messenger.found(nameOf(purchase));
    const others = partiesOf(purchase).filter((party) => party !== messenger.account);
    await Promise.all(others.map((party) => messenger.invite(id, party)));
    for (const text of texts)
      if (text) await messenger.say(id, { type: "say", text, answers: null });
  } finally {
    isFounding.value = false;
  }
}

/** Accept the parties' invitations, and invite those whom one's own group lacks. */
export async function gatherParties(now: OpenRooms, purchase: PurchaseView): Promise<void> {
  const { messenger } = now;
  const groups = groupsOf(now, purchase);
  const [invitation] = invitationsOf(now, purchase);
  if (invitation) return messenger.join(invitation);
  const own = groups.find(({ owner }) => owner === messenger.account);
  if (!own || isFounding.peek() || groups.some((one) => !missingIn(one, purchase).length)) return;
  await Promise.all(missingIn(own, purchase).map((party) => messenger.invite(own.id, party)));
}

function nameOf({ number }: PurchaseView): string {
  return `purchase-${number}`;
}

/** Whether a party has founded this group for the purchase. Its id begins with its founder. */
function belongs(purchase: PurchaseView, name: string, group: string): boolean {
  return name === nameOf(purchase) && partiesOf(purchase).some((party) => group.startsWith(party));
}

async function openRooms(): Promise<OpenRooms> {
  const untilMs = Date.now() + OPENING_MS_MAX;
  while (rooms.peek().kind === "opening" && Date.now() < untilMs) await pause(LOOK_MS);
  const now = rooms.peek();
  if (now.kind !== "open") throw new Error(t("shop.room.failed"));
  return now;
}
