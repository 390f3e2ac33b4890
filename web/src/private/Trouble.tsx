// What keeps private rooms from working as they should.

import { isRefused } from "@outcry/protocol";
import { explain } from "../app/notices.ts";
import { Written } from "../ui/Written.tsx";
import type { OpenRooms } from "./rooms.ts";
import { t } from "./texts.ts";

const CLOCK_SKEW = "E809";

export function Trouble({ rooms: { trouble, unsent } }: { rooms: OpenRooms }) {
  const reason = isRefused(trouble, CLOCK_SKEW) ? t("private.clock") : explain(trouble);
  return (
    <div class="private-trouble warning" role="status">
      {!isSecureContext && <p>{t("private.insecure")}</p>}
      {trouble !== null && (
        <p>
          <Written text={t(unsent > 0 ? "private.unsent" : "private.unread.failed", { reason })} />
        </p>
      )}
    </div>
  );
}
