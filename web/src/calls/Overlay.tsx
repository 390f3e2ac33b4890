// Calls float above the page, so that they go on whatever it shows.

import { render } from "preact";
import { called } from "../chat/people.ts";
import { isDirect, titleOf } from "../private/conversation.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { Written } from "../ui/Written.tsx";
import { CallPanel } from "./CallPanel.tsx";
import type { CallRoom, Calls } from "./calls.ts";
import { Joining } from "./Joining.tsx";
import { t } from "./texts.ts";
import "./calls.css";

/** Shows a device's calls. Returns how to stop. */
export function showCalls(calls: Calls): () => void {
  const place = document.body.appendChild(document.createElement("div"));
  render(<Overlay calls={calls} />, place);
  return () => {
    render(null, place);
    place.remove();
  };
}

function Overlay({ calls }: { calls: Calls }) {
  const [rooms, call] = [calls.rooms.value, calls.active.value];
  const [joined, proposed] = [call?.talk, calls.proposed.value].map((id) => rooms.get(id ?? ""));
  const ringing = [...rooms.values()].find((room) => room.caller && room !== joined);
  return (
    <>
      <div class="calls">
        {ringing && <Ringing calls={calls} room={ringing} />}
        {call && joined && <CallPanel call={call} room={joined} onLeave={() => calls.leave()} />}
      </div>
      {proposed && (
        <Dialog title={t("calls.before")} onClose={() => (calls.proposed.value = null)}>
          <Joining calls={calls} room={proposed} />
        </Dialog>
      )}
    </>
  );
}

function Ringing({ calls, room: { talk, caller } }: { calls: Calls; room: CallRoom }) {
  const names = { who: called(caller?.account ?? ""), room: titleOf(talk) };
  return (
    <section class="card stack" aria-label={t("calls.incoming")}>
      <p role="alert">
        <Written text={t(isDirect(talk.id) ? "calls.rings" : "calls.ringsIn", names)} />
      </p>
      <div class="call-buttons">
        <button type="button" class="buy" onClick={() => (calls.proposed.value = talk.id)}>
          {t("calls.answer")}
        </button>
        <button type="button" onClick={() => calls.decline(talk.id)}>
          {t("calls.ignore")}
        </button>
      </div>
    </section>
  );
}
