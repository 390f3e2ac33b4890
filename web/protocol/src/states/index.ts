// Keys, orders and signatures of proven states.
//
//   const order = { account: 7, sells: 0, buys: 1, most: 100n, least: 50n, number: 1, until };
//   const signature = new JubjubKey(seed).sign(orderHash(order, domain));

export * from "./babyjubjub.ts";
export * from "./orders.ts";
