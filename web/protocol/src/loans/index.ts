// Private positions as a viewing key sees them: `@outcry/protocol/loans`. Nothing here can spend.
//
//   const [log, own] = [new ProvenLog(api, network), new OwnPositions(readViewingKey(text))];
//   await log.catchUp();
//   await own.readAll(log.events);
//   const quote = quoteIn(await api.get("/v1/loans"));
//   own.all().map((position) => healthPercent(position, quote));

export { KeyMistyped, readViewingKey, type ViewingKey } from "./keys.ts";
export { ProvenLog } from "./log.ts";
export { type OwnPosition, OwnPositions } from "./positions.ts";
