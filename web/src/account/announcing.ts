// The notice for a payment from somebody else.

import { digest, hex, type TransferredView, unhex } from "@outcry/protocol";
import { computed } from "@preact/signals";
import { network } from "../app/connection.ts";
import { NOTICES_MAX, notices, notify, retract } from "../app/notices.ts";
import { t } from "../app/texts.ts";
import { amount, shortened } from "../ui/format.ts";
import { address } from "./session.ts";

const SUBACCOUNTS_MAX = 16;
const ADDRESS_BYTES = 20;

/** All accounts that the shown owner can have, as `exchange.types.subaccounts` derives them. */
const ownAccounts = computed(() => {
  const owner = address.value;
  if (!owner) return [];
  const subaccounts = Array.from({ length: SUBACCOUNTS_MAX }, (_, at) =>
    digest("outcry/subaccount/1", network.idBytes, unhex(owner), Uint8Array.of(at + 1)),
  );
  return [owner, ...subaccounts.map((hash) => hex(hash.slice(0, ADDRESS_BYTES)))];
});

let lastText = "";

export function announcePayment({ sender, token, units }: TransferredView): void {
  const known = network.token(token);
  if (!known || ownAccounts.peek().includes(sender.toLowerCase())) return;
  const sum = `${amount(units, known.decimals)} ${known.symbol}`;
  // Anybody can send dust, and a flood of it must not push out the warnings.
  if (notices.peek().length >= NOTICES_MAX) retract(lastText);
  lastText = t("account.received", { sum, sender: shortened(sender) });
  notify(lastText);
}
