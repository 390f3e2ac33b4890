// How the page names a swap. Chains and assets are known only from the page's own list.

import type { ChainSettings, Terms } from "@outcry/protocol/crosschain";
import { network, otherChains } from "../app/connection.ts";
import { amount } from "../ui/format.ts";
import { t } from "./texts.ts";

export function caipId({ id }: ChainSettings): string {
  return `eip155:${id}`;
}

/** The chain of a swap, if both it and the asset are listed. */
export function chainOf({
  chain,
  asset,
}: Pick<Terms, "chain" | "asset">): ChainSettings | undefined {
  const found = otherChains.find((one) => caipId(one) === chain);
  const isListed = found?.assets.some((one) => one.address.toLowerCase() === asset.toLowerCase());
  return isListed ? found : undefined;
}

export function sum(units: bigint, { decimals, symbol }: { decimals: number; symbol: string }) {
  return `${amount(units, decimals)} ${symbol}`;
}

/** Such as "Withdrawal of 5 USD to base". */
export function titleOf(terms: Terms): string {
  const token = network.token(terms.token);
  const unlisted = t(terms.chain.startsWith("solana:") ? "crosschain.solana" : "crosschain.other");
  const chain = chainOf(terms)?.name ?? unlisted;
  return t(`crosschain.${terms.direction}.of`, {
    sum: token ? sum(terms.units, token) : "…",
    chain,
  });
}
