import assert from "node:assert/strict";
import { test } from "node:test";
import { type Chain, ChainFault } from "@outcry/protocol/vault";
import { searchFrom } from "./searching.ts";

const chain = { blockNumber: async () => 99n } as Chain;

/** An endpoint that returns at most `limit` blocks at once, each with its number as an entry. */
function limitedTo(limit: number) {
  return async (from: bigint, to: bigint) => {
    const length = Number(to - from) + 1;
    if (length > limit) throw new ChainFault("failed");
    return Array.from({ length }, (_, at) => Number(from) + at);
  };
}

test("each block is searched once, however few an endpoint returns at a time", async () => {
  const entries = await limitedTo(100)(5n, 99n);
  for (const limit of [1, 5, 10, 1_000]) {
    assert.deepEqual(await searchFrom(chain, 5, limitedTo(limit)), { entries, next: 67 });
  }
});

test("a search fails if the endpoint returns no logs at all", async () => {
  await assert.rejects(searchFrom(chain, 5, limitedTo(0)), ChainFault);
});
