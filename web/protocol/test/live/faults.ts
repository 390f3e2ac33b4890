// The client against real validators, behind relays that fail. tests/page/test_example.py runs it
// with two nodes in OUTCRY_NODE, and in OWNER_KEY the key of an account that has dollars.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { walletOf } from "../../examples/wallet.mjs";
import * as outcry from "../../src/index.ts";
import { provePlace } from "../../src/proof.ts";
import { type Meddling, Relay } from "./relay.ts";

const WAIT_MS = 30_000;
const NODES = (process.env.OUTCRY_NODE ?? "").split(",");
const wallet = walletOf(process.env.OWNER_KEY ?? "");
const secret = outcry.newSecret();
const direct = new outcry.Api(NODES);
const network = await outcry.Network.open(direct);
const owner = await outcry.Trader.connect(direct, network, wallet.address, secret);
await owner.authorize(wallet);

/** A trader with the same key whose two nodes are behind relays. */
async function relayed(context: TestContext) {
  const [one, other] = (await Promise.all(NODES.map(Relay.before))) as [Relay, Relay];
  context.after(() => [one.close(), other.close()]);
  const api = new outcry.Api([one.url, other.url]);
  const opened = await outcry.Network.open(api, network.id);
  const trader = await outcry.Trader.connect(api, opened, wallet.address, secret);
  return { one, other, api, trader };
}

function bid(clientId: string): outcry.Action[] {
  return [outcry.place({ market: 0, side: "buy", price: 1, size: 1, lifetime: "ioc", clientId })];
}

/** How often the order was placed, once all `wires` that a node knows have had their turn. */
async function timesPlaced(wires: string[]): Promise<number> {
  const ids = [...new Set(wires)].map((wire) =>
    outcry.hex(outcry.envelopeId(outcry.unhex(wire), network.idBytes)),
  );
  const states = await Promise.all(
    ids.map(async (id) => {
      const ask = (node: string) => direct.ask(node, { path: `/v1/envelopes/${id}` });
      const isKnown = await Promise.any(NODES.map(ask)).catch(() => false);
      return isKnown ? (await owner.outcome(id)).state : "rejected";
    }),
  );
  return states.filter((state) => state !== "rejected").length;
}

function refusal(code: string, status: number, headers = {}): Response {
  return Response.json({ error: { code, message: "no", next: "wait" } }, { status, headers });
}

/** Meddle with the next submission alone. */
function once(relay: Relay, meddle: Meddling): void {
  const usual = relay.meddle;
  relay.meddle = (seen, pass) => {
    if (seen.method !== "POST") return pass();
    relay.meddle = usual;
    return meddle(seen, pass);
  };
}

function changing<T>(path: string, change: (said: T) => object): Meddling {
  return async (seen, pass) =>
    seen.path === path ? Response.json(change((await (await pass()).json()) as T)) : pass();
}

async function until(isSo: () => unknown): Promise<void> {
  const deadline = Date.now() + WAIT_MS;
  while (!(await isSo())) {
    assert.ok(Date.now() < deadline, `waited in vain for ${isSo}`);
    await outcry.pause(50);
  }
}

test("an order needs one request, and its place can be proven", async (context) => {
  const { one, api, trader } = await relayed(context);
  await trader.submit(bid("warm"));
  const before = one.seen.length;
  const { envelope, signature } = await trader.submit(bid("quick"));
  const asked = one.seen.slice(before).map(({ path }) => path);
  const background = ["/v1/health", "/v1/sealing"];
  assert.deepEqual(
    asked.filter((path) => !background.includes(path)),
    ["/v1/envelopes"],
  );
  assert.ok(signature);
  const { height, position } = await trader.outcome(envelope);
  await until(async () => (await provePlace(api, network, envelope))?.isCertified);
  const proof = await provePlace(api, network, envelope);
  assert.deepEqual([proof?.height, proof?.position, proof?.isSealed], [height, position, true]);

  one.meddle = async ({ path }, pass) =>
    path.endsWith("/raw") ? new Response((await (await pass()).bytes()).with(-1, 7)) : pass();
  await assert.rejects(provePlace(api, network, envelope), { code: "E443" });
});

test("if the answer is lost, the next node gets the same bytes", async (context) => {
  const { one, other, api, trader } = await relayed(context);
  once(one, (_, pass) => pass().then(() => null));
  await trader.submit(bid("lost"));
  assert.deepEqual(new Set(other.wires), new Set(one.wires.slice(0, 1)));
  assert.equal(api.node, other.url);
  assert.equal(await timesPlaced([...one.wires, ...other.wires]), 1);
});

test("a busy node gets the same bytes when it has said", async (context) => {
  const { one, trader } = await relayed(context);
  once(one, async () => refusal("E497", 429, { "retry-after": "2" }));
  const began = Date.now();
  await trader.submit(bid("busy"));
  assert.ok(Date.now() - began >= 2_000);
  assert.equal(one.wires[1], one.wires[0]);
});

for (const code of ["E020", "E103", "E104"]) {
  test(`a node that takes an order and says ${code} does not get it twice`, async (context) => {
    const { one, other, trader } = await relayed(context);
    once(one, (_, pass) => pass().then(() => refusal(code, 400)));
    const { envelope } = await trader.submit(bid(code));
    assert.notEqual((await trader.outcome(envelope)).state, "rejected");
    assert.equal(await timesPlaced([...one.wires, ...other.wires]), 1);
  });
}

test("a nonce that another program has used is replaced only for a cancel", async (context) => {
  context.mock.method(Math, "random", () => 0); // both draw the same lane
  const [early, late] = [await relayed(context), await relayed(context)];
  const cancelling = await relayed(context);
  const { envelope } = await early.trader.submit(bid("early"));
  const { height } = await early.trader.outcome(envelope);
  for (const node of NODES) {
    const status = () => direct.ask<outcry.Health>(node, { path: "/v1/health" });
    await until(async () => (await status()).height >= (height ?? 0));
  }
  await assert.rejects(late.trader.submit(bid("late")), { code: "E446", isInDoubt: true });
  assert.equal(new Set(late.one.wires).size, 1);
  await cancelling.trader.submit([outcry.cancelAll()]);
  assert.equal(new Set(cancelling.one.wires).size, 2);
});

test("a lone node that takes an order and calls its nonce used gets no second one", async (context) => {
  const { one } = await relayed(context);
  const api = new outcry.Api([one.url]);
  const trader = await outcry.Trader.connect(api, network, wallet.address, secret);
  one.meddle = async ({ method, path }, pass) => {
    if (method === "POST") return pass().then(() => refusal("E104", 400));
    return path.startsWith("/v1/envelopes/") ? refusal("E404", 404) : pass();
  };
  await assert.rejects(trader.submit(bid("alone")), { code: "E446", isInDoubt: true });
  assert.equal(await timesPlaced(one.wires), 1);
});

test("no node chooses the sequence of a grant or a revocation", async (context) => {
  const { one, api } = await relayed(context);
  const other = await outcry.Trader.connect(api, network, wallet.address, outcry.newSecret());
  const path = `/v1/accounts/${other.account}`;
  const sequence = async () =>
    Number((await api.get<{ authorization_sequence: number }>(path)).authorization_sequence);
  const before = await sequence();
  for (const [authorization_sequence, scope] of [
    ["9223372036854775806", 1],
    [`${Date.now()}000000`, 0],
  ] as const) {
    one.meddle = changing<object>(path, (view) => ({ ...view, authorization_sequence }));
    await other.authorize(wallet, { scope });
    one.meddle = (_, pass) => pass();
    assert.equal(await other.isAuthorized(), scope > 0);
  }
  assert.equal(await sequence(), before + 2);
});

test("a receipt that is not signed leaves the order in doubt", async (context) => {
  const { one, trader } = await relayed(context);
  once(
    one,
    changing<object>("/v1/envelopes", (receipt) => ({ ...receipt, height: 0 })),
  );
  await assert.rejects(trader.submit(bid("forged")), { code: "E445", isInDoubt: true });
  assert.equal(one.wires.length, 1);
});

test("a node of another network is asked nothing but its genesis", async (context) => {
  const { one, other, api } = await relayed(context);
  other.meddle = changing<object>("/v1/genesis", (genesis) => ({ ...genesis, name: "other" }));
  api.demote(other.url);
  other.seen.length = 0;
  one.close();
  await assert.rejects(api.get("/v1/markets"), outcry.Refused);
  assert.deepEqual(new Set(other.seen.map(({ path }) => path)), new Set(["/v1/genesis"]));
  await assert.rejects(outcry.Network.open(new outcry.Api([other.url]), network.id), {
    code: "E444",
  });
});

test("a node that is far behind is left", async (context) => {
  const { one, other, api } = await relayed(context);
  one.meddle = changing<outcry.Health>("/v1/health", (health) => ({
    ...health,
    time_ms: health.time_ms - 60_000,
  }));
  await until(() => api.review().then(() => api.node === other.url));
});

test("each listener gets a snapshot, and another when a node that hangs is left", async (context) => {
  const { one, other, api } = await relayed(context);
  const live: boolean[] = [];
  const stream = new outcry.Stream(api, (isLive) => live.push(isLive));
  context.after(() => stream.close());
  const [early, late, refused]: [boolean[], boolean[], string[]] = [[], [], []];
  stream.subscribe({ channel: "blocks" }, (_, isSnapshot) => early.push(isSnapshot));
  const unknown = { channel: "book", market: "NO-SUCH" };
  stream.subscribe(unknown, assert.fail as () => void, ({ code }) => refused.push(code));
  await until(() => early.length > 1 && refused.length > 0);
  stream.subscribe({ channel: "blocks" }, (_, isSnapshot) => late.push(isSnapshot));
  await until(() => late.length > 0);
  one.hang();
  await until(() => late.filter(Boolean).length === 2 && late.at(-1) === false);
  assert.deepEqual([early[0], late[0], api.node], [true, true, other.url]);
  assert.deepEqual(live, [true, false, true]);
});

test("joined orders keep their own results, on a stream and when it ends", async (context) => {
  const { one, api } = await relayed(context);
  const trader = await outcry.Trader.connect(api, network, wallet.address, secret, { join: true });
  const both = async () => {
    const calls = [bid("joined"), [outcry.cancel(0, "unknown")]];
    const receipts = await Promise.all(calls.map((actions) => trader.submit(actions)));
    assert.equal(receipts[0]?.envelope, receipts[1]?.envelope);
    const outcomes = await Promise.all(receipts.map((receipt) => trader.outcome(receipt)));
    const positions = outcomes.map(({ rejections }) => rejections.map(([at]) => at));
    assert.deepEqual(positions, [[], [0]]);
  };
  await until(async () => {
    const before = one.seen.length;
    await both();
    return one.seen.length === before;
  });
  one.close();
  await both();
});
