// The refusal to sign for a network that still runs the rules of an earlier release.

import type { Api } from "./api.ts";
import { Refused } from "./refused.ts";
import { PROTOCOL_VERSION } from "./views/version.ts";
import type { Status } from "./views.ts";

/** The version of the protocol if the network is still behind this release; otherwise null.
 * Versions only rise, so a node is asked again only while the network is behind. */
export async function outdatedVersion(api: Api): Promise<number | null> {
  if (api.protocolVersion < PROTOCOL_VERSION) api.heardStatus(await api.get<Status>("/v1/status"));
  return api.protocolVersion < PROTOCOL_VERSION ? api.protocolVersion : null;
}

/** Throws E159 unless the network runs this release's rules. */
export async function requireLiveRules(api: Api): Promise<void> {
  const version = await outdatedVersion(api);
  if (version === null) return;
  throw new Refused(
    "E159",
    `the network runs version ${version} of the protocol, and this release signs only for version ${PROTOCOL_VERSION}`,
    "the network's validators have to upgrade; until then, trade with release 0.4.0",
  );
}
