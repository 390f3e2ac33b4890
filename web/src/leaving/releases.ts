// The steps that free an account's bids, pools, tickets, escrows, bonds, stake and delegations.

import { type AccountView, addressBytes, encoders, queries } from "@outcry/protocol";
import { api, network } from "../app/connection.ts";
import type { Draft } from "./draft.ts";
import { t } from "./texts.ts";

// As the holdings name these items.
const BIDS = "bids for seized collateral";
const FEATURED = "bids for featured places";
const SHOP = "shop listings and profile";
const ROOMS = "chat rooms";

export async function bids(draft: Draft, account: AccountView): Promise<void> {
  if (!draft.has(account, "orders", BIDS)) return;
  const { pledges } = await queries.loans.loans(api);
  const actions = pledges.map(({ token }) => encoders.bid(Number(token), 0, 0));
  draft.release(account, t("leaving.bids"), draft.take(account, "orders", BIDS), actions);
}

export async function pools(draft: Draft, account: AccountView): Promise<void> {
  if (!draft.has(account, "pool")) return;
  const own = await queries.amm.positions(api, { address: account.address });
  for (const { market, position, cover } of own.positions) {
    const amounts = draft.take(account, "pool", `${market} position ${position}`);
    const [title, action] = [
      t("leaving.pool", { market, position }),
      encoders.removeLiquidity(BigInt(position)),
    ];
    draft.release(account, title, amounts, [action], cover ? t("leaving.pool.warning") : "");
  }
  for (const { market, free } of own.cover) {
    const known = network.market(market);
    if (!known || !free) continue;
    const amounts = draft.take(account, "pool", `${market} cover`);
    draft.release(account, t("leaving.cover", { market }), amounts, [
      encoders.setCover(known.id, 0),
    ]);
  }
}

export async function tickets(draft: Draft, account: AccountView): Promise<void> {
  if (!draft.has(account, "fund")) return;
  const own = await queries.funds.tickets(api, { address: account.address });
  for (const { ticket, fund } of own.tickets) {
    const amounts = draft.take(account, "fund", `ticket ${ticket} for fund ${fund}`);
    const action = encoders.cancelTicket(BigInt(ticket));
    draft.release(account, t("leaving.ticket", { ticket }), amounts, [action]);
  }
}

export async function purchases(draft: Draft, account: AccountView): Promise<void> {
  if (!draft.has(account, "escrow")) return;
  const { address } = account;
  const own = await queries.marketplace.purchases(api, { address, role: "buyer", only: "open" });
  for (const { number, buyer } of own.purchases) {
    if (buyer.address !== address || !buyer.steps.includes("cancel")) continue;
    const amounts = draft.take(account, "escrow", `purchase ${number}`, { locked: true });
    const action = encoders.cancelPurchase(BigInt(number));
    draft.release(account, t("leaving.purchase", { number }), amounts, [action]);
  }
}

export async function shop(draft: Draft, account: AccountView): Promise<void> {
  if (!draft.has(account, "bond", SHOP)) return;
  const [{ address }, listings] = [account, await listingsOf(account)];
  const { profile } = await queries.marketplace.member(api, { address });
  const actions = [
    ...(await queries.marketplace.placements(api, {})).bids
      .filter(({ listing }) => listings.includes(BigInt(listing)))
      .map(({ listing }) => encoders.cancelPlacementBid(BigInt(listing))),
    ...listings.map((number) => encoders.closeListing(number)),
    ...(profile && !account.subaccount ? [encoders.setProfile(null)] : []),
  ];
  const amounts = [
    ...draft.take(account, "bond", SHOP),
    ...draft.take(account, "orders", FEATURED),
  ];
  if (actions.length > 0) draft.release(account, t("leaving.shop"), amounts, actions);
  else
    draft.waits.push({ title: t("leaving.shop.bonds"), amounts, reason: t("leaving.shop.sales") });
}

async function listingsOf({ address: seller }: AccountView): Promise<bigint[]> {
  const numbers = new Set<bigint>();
  for (let offset = 0; ; ) {
    const { listings, next } = await queries.marketplace.search(api, { seller, offset });
    for (const one of listings) if (one.seller === seller) numbers.add(BigInt(one.number));
    if (Number(next) <= offset) return [...numbers];
    offset = Number(next);
  }
}

export async function bonds(draft: Draft, account: AccountView): Promise<void> {
  const { address } = account;
  if (draft.has(account, "bond", ROOMS)) {
    const own = (await queries.rooms.rooms(api)).rooms.filter(({ owner }) => owner === address);
    const actions = own.map(({ name }) => encoders.closeRoom(name.replace(/^#/, "")));
    const amounts = draft.take(account, "bond", ROOMS);
    draft.release(account, t("leaving.rooms"), amounts, actions, t("leaving.rooms.warning"));
  }
  if (draft.has(account, "bond", "solver")) {
    const { solvers } = await queries.crosschain.solvers(api, { address });
    const actions = solvers
      .filter(({ bond, bound }) => BigInt(bond) > BigInt(bound))
      .map(({ bound }) => encoders.setSolverBond(BigInt(bound)));
    draft.release(account, t("leaving.solver"), draft.take(account, "bond", "solver"), actions);
  }
  if (draft.has(account, "bond", "arbiter")) {
    const { arbiters } = await queries.marketplace.arbiters(api);
    const own = arbiters.find((one) => one.address === address);
    if (own?.is_active)
      draft.release(account, t("leaving.arbiter"), [], [encoders.retireArbiter()]);
    draft.waits.push({
      title: t("leaving.arbiter.bond"),
      amounts: draft.take(account, "bond", "arbiter", { locked: true }),
      reason: t("leaving.arbiter.waits"),
      untilMs: Number(own?.free_ms ?? 0),
    });
  }
}

export async function delegations(draft: Draft, account: AccountView): Promise<void> {
  if (!draft.has(account, "delegation")) return;
  const own = await queries.staking.delegations(api, { address: account.address });
  const actions = own.delegations
    .filter(({ validator, units }) => validator && units)
    .map(({ operator }) => encoders.unbond(addressBytes(operator), 0));
  draft.release(account, t("leaving.delegations"), [], actions, t("leaving.delegations.warning"));
}

export async function stake(draft: Draft, account: AccountView): Promise<void> {
  if (!account.bonded) return;
  const { status } = await api.get<{ status: string }>(`/v1/validators/${account.address}`);
  if (status === "leaving" || status === "unbonding") return;
  draft.release(account, t("leaving.stake"), [], [encoders.leave()], t("leaving.stake.warning"));
}
