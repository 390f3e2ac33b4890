// Finding an account by what somebody has typed.

import { accountWithName } from "@outcry/protocol/accounts";
import { isAddress } from "@outcry/protocol/vault";
import { api, network } from "../app/connection.ts";
import { t } from "../app/texts.ts";

/**
 * The address for an address or a name. An address in mixed case must have a right checksum, and
 * the proof of a name's account must have that name.
 */
export async function accountNamed(text: string): Promise<string> {
  if (isAddress(text)) return text;
  const name = text.replace(/^@/, "").toLowerCase();
  if (!/^[a-z]\w{2,19}$/.test(name)) throw new Error(t("account.watch.invalid"));
  const found = await accountWithName(api, network, name);
  if (!found) throw new Error(t("account.watch.unknown", { name }));
  return found;
}
