// Replaces the fees, margins and epoch length of the genesis by those that proposals have set.
//
// They are the node's word, as they only serve estimates. Payout fees are the exception: a wallet
// signs them, and the node may earn them. Ids and steps of markets never change.

import type { Api } from "../api.ts";
import type { Network } from "../network.ts";
import { misbehaved } from "../refused.ts";
import { signedCounter } from "../validators/counters.ts";
import type { ParameterList, ParameterView, Perpetuals, PerpetualView } from "../views.ts";

const PAYOUT_FEES = "payout_fees"; // the counter with those that differ from the genesis

/**
 * Update `network` in place. Call it whenever `parameters_height` in the status changes.
 * If a payout fee is not signed yet, it throws after it has updated everything else.
 */
export async function refreshParameters(api: Api, network: Network): Promise<void> {
  const [{ parameters }, { markets }] = await Promise.all([
    api.get<ParameterList>("/v1/parameters"),
    api.get<Perpetuals>("/v1/perpetuals"),
  ]);
  network.epochMs = Number(valueIn(parameters, "epoch_length") ?? network.epochMs);
  updateMarkets(network, parameters, markets);
  await updatePayoutFees(api, network, parameters);
}

function valueIn(parameters: ParameterView[], name: string, subject = "") {
  return parameters.find((one) => one.name === name && one.subject === subject)?.value;
}

function updateMarkets(network: Network, parameters: ParameterView[], perpetuals: PerpetualView[]) {
  for (const { kind, symbol, view } of network.markets) {
    view.maker_ppm = Number(valueIn(parameters, "maker_fee", symbol) ?? view.maker_ppm);
    view.taker_ppm = Number(valueIn(parameters, "taker_fee", symbol) ?? view.taker_ppm);
    if (kind !== "perpetual") continue;
    const { leverage_max, tiers, limits } = perpetuals.find((one) => one.symbol === symbol) ?? view;
    Object.assign(view, { leverage_max, tiers, limits });
  }
}

async function updatePayoutFees(api: Api, network: Network, parameters: ParameterView[]) {
  let signed: unknown[] | undefined;
  for (const token of network.tokens) {
    const fee = valueIn(parameters, "payout_fee", token.symbol) ?? token.payoutFee;
    if (fee === token.payoutFee) continue;
    if (token.isFounding) {
      signed ??= await signedCounter(api, network, PAYOUT_FEES);
      const pair = signed?.filter(Array.isArray).find(([id]) => id === token.id);
      if (!pair || `${pair[1]}` !== `${fee}`)
        throw misbehaved(api.node, "a payout fee that the validators have not signed");
    }
    token.payoutFee = fee;
  }
}
