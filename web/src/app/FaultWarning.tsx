// The line above every view while the network runs a protocol version with a known theft.

import { isPastKnownFaults, knownFaults, type Status } from "@outcry/protocol";
import { useLoaded } from "../ui/loading.tsx";
import { api, network } from "./connection.ts";
import { t } from "./texts.ts";

const STATUS_MS = 30_000;

export function FaultWarning() {
  const first = network.genesis.version;
  const repetition = isPastKnownFaults(first) ? {} : { everyMs: STATUS_MS };
  const status = useLoaded(() => api.get<Status>("/v1/status"), [], repetition).value;
  if (!status) return null;
  const version = Math.max(first, status.protocol?.version ?? 1);
  const faults = knownFaults(version).join(", and ");
  if (!faults && !status.protocol?.known_faults?.length) return null;
  return (
    <p class="fault-warning" role="alert">
      {t("app.unsafe", { version, faults: faults || t("app.unsafe.reported") })}
    </p>
  );
}
