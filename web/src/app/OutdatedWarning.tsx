// The line above every view while the network runs the rules of an earlier release.

import { outdatedVersion } from "@outcry/protocol";
import { useLoaded } from "../ui/loading.tsx";
import { api } from "./connection.ts";
import { t } from "./texts.ts";

const STATUS_MS = 30_000;

export function OutdatedWarning() {
  const version = useLoaded(() => outdatedVersion(api), [], { everyMs: STATUS_MS }).value;
  if (!version) return null;
  return (
    <p class="outdated-warning" role="alert">
      {t("app.outdated", { version })}
    </p>
  );
}
