// The actions that seal, publish and answer a review.

import { type Action, encoders, type PurchaseView } from "@outcry/protocol";
import {
  packBundle,
  reviewBoxes,
  reviewCommitment,
  reviewKey,
  sealBundle,
} from "@outcry/protocol/shop";
import { api, network } from "../../app/connection.ts";
import { unlockShopKey } from "../key.ts";
import { presentTrader, store } from "../sending.ts";
import { ownRole } from "./roles.ts";

export async function reviewing(view: PurchaseView, stars: number, text: string): Promise<Action> {
  const [purchase, author] = [Number(view.number), presentTrader().account];
  const other = ownRole(view) === "buyer" ? view.seller : view.buyer;
  const key = reviewKey(network.idBytes, await unlockShopKey(), purchase);
  return encoders.sealReview(
    purchase,
    reviewCommitment(network.idBytes, { purchase, author, stars }, key),
    text ? await store(await sealBundle(packBundle({ text }).content, key.public)) : null,
    await reviewBoxes(api, network, key, other.address),
  );
}

export async function opening(purchase: number): Promise<Action> {
  const { secret } = reviewKey(network.idBytes, await unlockShopKey(), purchase);
  return encoders.openReview(purchase, secret);
}

export async function answering(purchase: number, text: string): Promise<Action> {
  return encoders.answerReview(purchase, await store(packBundle({ text }).content));
}
