// The button in a private room that starts or joins its call.

import type { Calls } from "./calls.ts";
import { t } from "./texts.ts";

export function CallButton({ calls, talk }: { calls: Calls; talk: string }) {
  const room = calls.rooms.value.get(talk);
  if (!room || room.talk.members.length < 2 || calls.active.value?.talk === talk) return null;
  const isOn = room.seats.some(({ account }) => account !== calls.account);
  return (
    <button
      type="button"
      class={isOn ? "up" : "quiet"}
      onClick={() => (calls.proposed.value = talk)}
    >
      {t(isOn ? "calls.join" : "calls.call")}
    </button>
  );
}
