// The answers of the API, and the events of an account, as they come with `integers=safe`.

import type { EnvelopeStatus } from "./views/orders.ts";

export type * from "./views/account_events.ts";
export type * from "./views/accounts.ts";
export type * from "./views/blocks.ts";
export type * from "./views/chat.ts";
export type * from "./views/directory.ts";
export type * from "./views/loans.ts";
export type * from "./views/margin_events.ts";
export type * from "./views/markets.ts";
export type * from "./views/node.ts";
export type * from "./views/orders.ts";
export type * from "./views/perpetuals.ts";
export type * from "./views/pool_events.ts";
export type * from "./views/settlement.ts";
export type * from "./views/stake_events.ts";
export type * from "./views/validators.ts";

export type EnvelopeView = EnvelopeStatus;
