// The answers of the API, and the events of an account, as they come with `integers=safe`.

import type { EnvelopeStatus } from "./views/responses.ts";

export type * from "./views/responses.ts";

export type EnvelopeView = EnvelopeStatus;
