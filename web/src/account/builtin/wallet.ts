// The page's own wallet, for play money. The genesis decides whether there is one; a node's
// directory only says where the chain and its faucet are. Each network has a key of its own.

import { type Eip1193, hex, newSecret } from "@outcry/protocol";
import { computed } from "@preact/signals";
import { directory, network, otherChains } from "../../app/connection.ts";
import { remembered } from "../../app/remembered.ts";
import { t } from "../../app/texts.ts";
import { isSecret } from "../key.ts";
import { wallet } from "../session.ts";
import type { Offered, Provider } from "../wallets.ts";

let opened: Eip1193 | undefined;
let onChain: ((id: number) => void) | undefined;

const provider: Provider = {
  on(event, listener) {
    if (event === "chainChanged") onChain = listener;
  },
  async request(call) {
    const { developmentWallet, readOnly } = await import("@outcry/protocol/vault");
    if (call.method === "wallet_switchEthereumChain") {
      const id = Number(Object(call.params)[0].chainId);
      const url = otherChains.find((one) => one.id === id)?.endpoints[0] ?? endpoint.peek();
      opened = developmentWallet(secret(), id, readOnly(url));
      return onChain?.(id);
    }
    opened ??= developmentWallet(secret(), network.chainId, readOnly(endpoint.peek()));
    return opened.request(call);
  },
};

const endpoint = computed(() => directory.value?.chain.endpoints[0] ?? "");

/** Null unless this is a development network with a faucet. */
export const builtIn = computed((): Offered | null => {
  if (!network.isDevelopment || !endpoint.value || !directory.value?.faucet) return null;
  return { id: `built-in.${network.id}`, name: t("account.builtIn"), icon: null, provider };
});

export const isBuiltIn = computed(() => wallet.value === provider);

/** The wallet's key, which is made at its first use. */
function secret(): `0x${string}` {
  const kept = remembered(`built-in.${network.id}`, "", isSecret);
  kept.value ||= hex(newSecret());
  return kept.value as `0x${string}`;
}
