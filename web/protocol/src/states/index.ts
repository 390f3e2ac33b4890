// Keys, orders and the contract of proven states, and the actions of proven markets.
//
//   const order = { account: 7, sells: 0, buys: 1, most: 100n, least: 50n, number: 1, until };
//   const signature = new JubjubKey(seed).sign(orderHash(order, domain));

export * from "./actions.ts";
export * from "./babyjubjub.ts";
export * from "./contract.ts";
export * from "./keys.ts";
export * from "./location.ts";
export * from "./orders.ts";
