// Direct messages and groups, end-to-end encrypted.
// docs/trading/private-rooms.md says what is promised.
// A browser is a device like those of the terminal and the Python SDK, and talks with them.
//
//   const messenger = await Messenger.open({ network: network.idBytes, account, seed }, {
//     store, onChange, onEnd,
//     traffic: trafficOf(api, stream),
//     askKeys: (account) => provenKeys(api, network, account),
//     stamper: findStamp,                       // in a page: the same, in a worker
//   });
//   await messenger.direct(bob);
//   await messenger.say(bob, { type: "say", text: "hello", answers: null });

export type { Identity } from "./credentials.ts";
export { openFile, sealFile } from "./files.ts";
export type { Said } from "./group.ts";
export type { Kept } from "./history.ts";
export type { Surroundings } from "./keeper.ts";
export { Messenger, type Overview } from "./messenger.ts";
export { provenKeys } from "./proofs.ts";
export { findStamp, type Stamper } from "./stamps.ts";
export type { Store } from "./state.ts";
export type { Invited, Talk } from "./talks.ts";
export { type Traffic, trafficOf } from "./traffic.ts";
