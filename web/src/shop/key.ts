// The shop key of the connected owner. It cannot be revoked, so it stays in this tab's memory only.

import { deriveShopKey, type ShopKey } from "@outcry/protocol/shop";
import { computed, signal } from "@preact/signals";
import { failSigning, presentOwner } from "../account/owner.ts";
import { address, wallet } from "../account/session.ts";
import { network } from "../app/connection.ts";

const unlocked = signal<{ account: string; key: ShopKey } | null>(null);

/** Null until `unlockShopKey` has asked the wallet. */
export const shopKey = computed(() =>
  unlocked.value?.account === address.value ? unlocked.value.key : null,
);

wallet.subscribe(() => (unlocked.value = null));

/** The shop key, for one signature in each tab. */
export async function unlockShopKey(): Promise<ShopKey> {
  const owner = presentOwner();
  const { account, provider } = owner;
  const key =
    shopKey.peek() ??
    (await deriveShopKey(provider, account, network.idBytes).catch((error) =>
      failSigning(owner, error),
    ));
  unlocked.value = { account, key };
  return key;
}
