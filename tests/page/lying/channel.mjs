// The lines of JSON that a script exchanges with tabs.py.

import { createInterface } from "node:readline";

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

/** The next message, or null after the last one. */
export async function receive() {
  const { done, value } = await lines.next();
  return done ? null : JSON.parse(value);
}

export function send(message) {
  console.log(JSON.stringify(message));
}
