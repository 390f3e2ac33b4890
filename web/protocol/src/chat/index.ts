// Public chat rooms and files: the same bytes as the Python SDK's.
// docs/trading/chat.md has the rules.

export * from "./bodies.ts";
export { cidBytes, cidText } from "./cid.ts";
export * from "./files.ts";
export { admitMessage, type Message, signMessage } from "./message.ts";
export * from "./talk.ts";
export * from "./timeline.ts";
