import assert from "node:assert/strict";
import { test } from "node:test";
import { warnIfUnsafe } from "../src/versions.ts";
import { KNOWN_FAULTS } from "../src/views/faults.ts";
import type { Status } from "../src/views.ts";

test("a program is warned only while the network runs an unsafe version", async (context) => {
  const warn = context.mock.method(console, "warn", () => {});
  const safe = Math.max(...KNOWN_FAULTS.map(({ fixed_in }) => fixed_in));
  for (const version of [1, 2, safe]) {
    await warnIfUnsafe(1, async () => ({ protocol: { version } }) as Status);
  }
  assert.equal(warn.mock.callCount(), 1);
  assert.match(String(warn.mock.calls[0]?.arguments[0]), /version 2 .* UNSAFE: a trader can take/);
});
