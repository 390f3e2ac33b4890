import assert from "node:assert/strict";
import { test } from "node:test";
import { Api } from "../src/api.ts";
import { requireLiveRules } from "../src/versions.ts";
import { PROTOCOL_VERSION } from "../src/views/version.ts";

test("nothing is signed until the network has upgraded, and then no node is asked", async (context) => {
  const api = new Api(["http://127.0.0.1:9"]);
  const protocol = { version: PROTOCOL_VERSION - 1 };
  const get = context.mock.method(api, "get", async () => ({ protocol }));
  await assert.rejects(requireLiveRules(api), { code: "E159" });
  protocol.version = PROTOCOL_VERSION;
  await requireLiveRules(api);
  await requireLiveRules(api);
  assert.equal(get.mock.callCount(), 2);
});
