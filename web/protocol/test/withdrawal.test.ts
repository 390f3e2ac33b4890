// Signed withdrawals have Python's bytes, and a node's word cannot stretch their terms.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Api } from "../src/api.ts";
import { readGenesis } from "../src/genesis.ts";
import { Network } from "../src/network.ts";
import { PROTOCOL_VERSION } from "../src/views/version.ts";
import { signWithdrawal, type WithdrawalRequest } from "../src/withdrawal.ts";
import vectors from "./vectors.json" with { type: "json" };

const NOW_MS = 1_800_000_000_000;
const { typed, signature, wire, id } = vectors.withdrawal;
const none = { markets: [] };
const network = new Network(readGenesis(vectors.networks[0]?.genesis), none, none);
const request = {
  owner: vectors.account,
  token: 0,
  units: 1_250_500_000n,
  receiver: typed.message.receiver,
  fee: 30_000n,
  subaccount: 2,
};

/** What the wallet was shown, and what came of it, if a node has this status. */
async function sign(asked: WithdrawalRequest, status: object = {}) {
  const told = { time_ms: NOW_MS, height: 812, protocol: { version: PROTOCOL_VERSION }, ...status };
  const api = Object.assign(new Api(["http://127.0.0.1:9"]), { get: async () => told });
  let shown = "";
  const wallet = {
    request: async ({ params }: { params?: object }) => {
      shown = (params as string[])[1] ?? "";
      return signature;
    },
  };
  const signed = await signWithdrawal(api, network, wallet, asked);
  return { signed, shown: JSON.parse(shown) };
}

test("a wallet is shown Python's typed data, and its signature gives Python's bytes", async (context) => {
  context.mock.timers.enable({ apis: ["Date"], now: NOW_MS });
  const { nonce, expiresMs } = typed.message;
  const { signed, shown } = await sign({ ...request, nonce });
  assert.deepEqual(shown, typed);
  assert.deepEqual(signed, { envelope: id, wire, nonce, expiresMs });
});

test("a node that names a later time lengthens a signature's life by an hour at most", async (context) => {
  context.mock.timers.enable({ apis: ["Date"], now: NOW_MS });
  const { signed } = await sign(request, { time_ms: 2 * NOW_MS });
  assert.equal(signed.expiresMs, NOW_MS + 4_200_000);
  assert.equal(BigInt(signed.nonce) / 1_000_000n, BigInt(NOW_MS + 3_600_000));
});

test("what would be refused, or lose money, is not signed", async () => {
  await assert.rejects(sign(request, { protocol: { version: 5 } }), { code: "E159" });
  for (const wrong of [{ token: "NONE" }, { units: 0n }, { fee: -1n }]) {
    await assert.rejects(sign({ ...request, ...wrong }), { code: "E101" });
  }
  await assert.rejects(sign({ ...request, receiver: network.vault }), { code: "E426" });
});
