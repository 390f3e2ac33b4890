// The same bytes as Python, which has written vectors.json.

import assert from "node:assert/strict";
import { test } from "node:test";
import * as a from "../src/actions.ts";
import { authorization, authorizeMessage } from "../src/authorization.ts";
import { checkActions, needSeal } from "../src/checks.ts";
import { bigEndian, concat, decode, encode, hex, unhex } from "../src/codec.ts";
import { envelopeId, publicKey, sealEnvelope, signEnvelope } from "../src/envelope.ts";
import { readGenesis } from "../src/genesis.ts";
import { Network } from "../src/network.ts";
import { checkedReceipt } from "../src/receipts.ts";
import { allocate } from "../src/validators/allocation.ts";
import { firstSet, groupOf, skipTo } from "../src/validators/set.ts";
import * as encoders from "../src/views/encoders.ts";
import vectors from "./vectors.json" with { type: "json" };

const network = new Network(
  readGenesis(vectors.networks[0]?.genesis),
  { markets: [] },
  { markets: [] },
);
const id = network.idBytes;
const first = firstSet(network.genesis);
const signer = { network: id, account: unhex(vectors.account), secret: unhex(vectors.secret) };
const certificateOf = async (epoch: number) => unhex(vectors.certificates[epoch - 2]?.wire ?? "");

const [SOMEBODY, HASH] = [`0x${"07".repeat(20)}`, unhex("08".repeat(32))];
const [CID, LARGE] = [unhex(`01551220${"09".repeat(32)}`), 2n ** 60n + 1n];
const BID: a.Order = { market: 1, side: "buy", price: 2 ** 33, size: 20, clientId: "mine-1" };
const EXIT: a.Order = { market: 1, side: "sell", price: 0, size: 2 ** 40, reduceOnly: true };
const [STOP, PROFIT] = [a.stop(EXIT, { trigger: 90 }), a.takeProfit(EXIT, { trigger: 120 })];
const CHANGE = { market: 1, order: 7, price: 105, size: 5 };
const STEPS = { lotUnits: 10_000, tickUnits: 5, makerPpm: 100, takerPpm: 500 };
const ROOM = { name: "lounge", about: "Grüße 🌍", slowMs: 2_000, keepHours: 24 };
const RANGE = { market: 1, lower: -120, upper: -30, base: 0, quote: 5, lowest: 99, highest: 101 };
const ROUTE = { token: 2, markets: [1, 0], give: LARGE, get: 5 };
const ACTIONS: Record<string, a.Action> = {
  place: a.place(BID),
  "place reducing": a.place(EXIT),
  "place fok": a.place({ ...BID, lifetime: "fok", selfTrade: "incoming" }),
  "place post": a.place({ ...BID, lifetime: "post_only", selfTrade: "both" }),
  cancel: a.cancel(1, 70_000),
  "cancel client": a.cancel(1, "mine-1"),
  cancelAll: a.cancelAll(),
  "cancelAll market": a.cancelAll(0),
  cancelAfter: a.cancelAfter(5_000),
  fence: a.fence(),
  together: a.together(),
  replace: a.replace(CHANGE),
  "replace client": a.replace({
    ...CHANGE,
    order: "mine-1",
    postOnly: true,
    selfTrade: "incoming_owner",
  }),
  conditional: a.conditional(BID, {
    when: "rises",
    trigger: 110,
    trail: 3,
    other: "other",
    instead: 9,
  }),
  stop: STOP,
  takeProfit: PROFIT,
  bracket: a.bracket(a.place(BID), [PROFIT, STOP]),
  placeUntil: a.placeUntil(BID, 1_800_000_000_000),
  iceberg: a.iceberg(a.place(BID), 4),
  allOrNone: a.allOrNone(BID),
  twap: a.twap(BID, 10, 60_000),
  participate: a.participate(BID, 100_000, 60_000),
  commit: a.commit(1, HASH, [LARGE, 0]),
  reveal: a.reveal(BID, HASH),
  offer: a.offer(BID, SOMEBODY),
  accept: a.accept(1, 12, 5),
  addMargin: a.addMargin(0, String(LARGE)),
  removeMargin: a.removeMargin(0, 0),
  setLeverage: a.setLeverage(3, 20),
  backstop: a.backstop(BID),
  isolate: a.isolate(BID, 1_000, 5),
  "isolate exits": a.isolate(BID, 1_000, 5, [a.place(BID)]),
  leveraged: a.leveraged(a.place(BID), 1_000, 5),
  withdraw: a.withdraw(2, LARGE, SOMEBODY, 300),
  transfer: a.transfer(2, 1_000, 1),
  pay: a.pay(2, 1_000, SOMEBODY),
  requestFullRollup: a.requestFullRollup(2, 1_000),
  closeAccount: a.closeAccount(),
  refer: a.refer(SOMEBODY),
  takeName: a.takeName("alice"),
  setRoom: a.setRoom({ ...ROOM, moderators: [SOMEBODY] }),
  closeRoom: a.closeRoom("lounge"),
  lease: a.lease(CID, 4_096, HASH, 3),
  endLease: a.endLease(CID),
  openMarket: a.openMarket({ symbol: "ETH-BTC", base: 2, quote: 1, ...STEPS }),
  "openMarket pool": a.openMarket({
    symbol: "ETH-BTC",
    base: 2,
    quote: 1,
    ...STEPS,
    poolFeePpm: 500,
  }),
  openRestrictedMarket: encoders.openRestrictedMarket(
    a.openMarket({ symbol: "ETH-BTC", base: 2, quote: 1, ...STEPS }),
    [18, [], [1]],
  ),
  openRestrictedRoom: encoders.openRestrictedRoom(a.setRoom({ name: "lounge" }), [0, ["DE"], []]),
  showCredential: encoders.showCredential([1, 18, null, 20_000], CID, LARGE),
  closeMarket: a.closeMarket(300),
  bidForPledges: a.bidForPledges(2, 35_000, LARGE),
  "bidForPledges end": a.bidForPledges(2, 0, 0),
  addLiquidity: a.addLiquidity({
    ...RANGE,
    lower: -887_220,
    upper: 600,
    base: LARGE,
    wantsCover: true,
  }),
  "addLiquidity order": a.addLiquidity({ ...RANGE, isRangeOrder: true }),
  removeLiquidity: a.removeLiquidity(300),
  increaseLiquidity: a.increaseLiquidity(300, { ...RANGE, base: 7 }),
  decreaseLiquidity: a.decreaseLiquidity(300, 250_000),
  collect: a.collect(300),
  fundReward: a.fundReward(1, 2, LARGE, 90),
  setCover: a.setCover(1, LARGE),
  convert: a.convert(ROUTE),
  "convert paying": a.convert({ ...ROUTE, isExactOutput: true }, SOMEBODY),
  flashLoan: a.flashLoan(2, LARGE),
  proposeToken: a.proposeToken("NEW", SOMEBODY, 6),
  buySubscription: encoders.buySubscription("group_video", 3, LARGE),
  buyLease: encoders.buyLease([CID, 7, new Uint8Array(32)], 30, LARGE),
  buyDownloads: encoders.buyDownloads(a.addressBytes(SOMEBODY), 100, LARGE),
  bidForPlacement: encoders.bidForPlacement(17, 80_000_000, LARGE),
  cancelPlacementBid: encoders.cancelPlacementBid(17),
  answerCheck: encoders.answerCheck(a.addressBytes(SOMEBODY), HASH),
  showPiece: encoders.showPiece(a.addressBytes(SOMEBODY), 300, CID, [[HASH, HASH], []]),
  openOutcome: encoders.openOutcome(300, 250, LARGE),
  "openOutcome negative": encoders.openOutcome(300, -129, 0),
  "openOutcome lowest": encoders.openOutcome(300, 1 - 2 ** 53, 0),
  openIndexOutcome: encoders.openIndexOutcome(3, 1_800_000_000_000, 2 ** 31 - 1, LARGE),
  placeOutcome: a.placeOutcome({
    outcome: 300,
    side: "sell",
    answer: "no",
    price: 40,
    size: 70_000,
  }),
  cancelOutcome: encoders.cancelOutcome(300, 7),
  "cancelOutcome all": encoders.cancelOutcome(300, null),
  addFeeds: encoders.addFeeds([
    ["reported", "Köln", "sports", [["match", "7"]], ["home", "away"], 0, "", 1, 2, 2 ** 41, 4, 5],
  ]),
  voidFeeds: encoders.voidFeeds([1, 300]),
  setOutcomeAccess: encoders.setOutcomeAccess(true, [18, ["DE"], [1]]),
  "setOutcomeAccess off": encoders.setOutcomeAccess(false, null),
  setBallot: encoders.setBallot([a.addressBytes(SOMEBODY)]),
  delegate: encoders.delegate(a.addressBytes(SOMEBODY), LARGE),
  unbond: encoders.unbond(a.addressBytes(SOMEBODY), 0),
  setCommission: encoders.setCommission(250_000),
  proposeChanges: encoders.proposeChanges("Grüße 🌍", [["payout_fee", "USD", LARGE]]),
  withdrawProposal: encoders.withdrawProposal(300),
  acceptProposal: encoders.acceptProposal(300),
  cancelProposal: encoders.cancelProposal(300),
};

test("values are encoded and decoded as in Python", () => {
  const { numbers, bytes, others } = vectors.records;
  const exact = (text: string) => (Number.isSafeInteger(+text) ? +text : BigInt(text));
  const cases = [
    ...numbers.map(([text, wire]) => [exact(String(text)), wire] as const),
    ...bytes.map(([size, wire]) => [new Uint8Array(Number(size)), wire] as const),
    ...others,
  ];
  for (const [value = null, wire] of cases) {
    assert.equal(hex(encode(value)), wire);
    assert.deepEqual(decode(unhex(String(wire))), value);
  }
});

test("the lowest value of a feed is decoded", () => {
  const { wire } = vectors.actions["openOutcome lowest"];
  assert.deepEqual(decode(unhex(wire)), encoders.openOutcome(300, 1 - 2 ** 53, 0));
});

test("what is not canonical is neither written nor read", () => {
  for (const value of [-1, 1.5, Number.NaN, 2 ** 53]) assert.throws(() => encode(value));
  for (const wire of ["cc01", "0101", "9201", "ddffffffff", "a1ff", "80", ""]) {
    assert.throws(() => decode(unhex(wire)), wire);
  }
});

test("every action has the bytes of Python, and passes the checks", () => {
  const written = Object.entries(ACTIONS).map(([name, action]) => [name, hex(encode(action))]);
  const wanted = Object.entries(vectors.actions).map(([name, { wire }]) => [name, wire]);
  assert.deepEqual(written, wanted);
  const untested = Object.keys(a).filter((name) => !(name in ACTIONS));
  assert.deepEqual(untested, ["addressBytes"]);
  for (const action of Object.values(ACTIONS)) checkActions([action], network);
});

test("what would be void, or lose money, is refused before it is signed", () => {
  const refused = (code: string, ...actions: a.Action[]) =>
    assert.throws(() => checkActions(actions, network), { code });
  refused("E101");
  refused("E101", a.place({ ...BID, size: 0 }));
  refused("E101", a.place({ ...BID, clientId: "a b" }));
  refused("E101", a.bracket(a.place(BID), [a.stop(EXIT, { trigger: 0 })]));
  refused("E101", a.takeName("Alice"));
  refused("E101", a.bidForPledges(2, 990_001, 1));
  refused("E101", a.addLiquidity({ ...RANGE, lower: -887_273 }));
  refused("E101", a.addLiquidity({ ...RANGE, lowest: 0 }));
  refused("E101", a.addLiquidity({ ...RANGE, base: 2n ** 63n }));
  refused("E101", a.convert({ ...ROUTE, markets: [0, 1, 2, 3] }));
  refused("E101", a.convert({ ...ROUTE, get: 0 }));
  refused("E101", a.fundReward(1, 2, 5, 91));
  refused("E101", a.flashLoan(2, 0));
  refused("E426", a.convert(ROUTE, network.vault));
  refused("E426", a.withdraw(0, 1, network.vault));
  refused("E426", a.pay(0, 1, network.tokens[1]?.address ?? ""));
});

test("conversions and new positions need a seal, and the way out of a pool does not", () => {
  const names = ["convert", "convert paying", "addLiquidity", "removeLiquidity"];
  const needs = names.map((name) => needSeal([ACTIONS[name] ?? []], network));
  assert.deepEqual(needs, [true, true, true, false]);
});

test("a wallet is shown Python's typed data, and each form of its signature gives one wire", () => {
  const { typed, signature, wire } = vectors.authorization;
  const terms = { scope: 9, expiresMs: 1_800_000_000_000, sequence: 3 };
  const permission = {
    chainId: network.chainId,
    ...signer,
    key: publicKey(signer.secret),
    ...terms,
  };
  assert.deepEqual(authorizeMessage(permission), typed);
  const order = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
  const given = unhex(signature);
  const [r, s, v] = [given.slice(0, 32), BigInt(hex(given.slice(32, 64))), given[64] ?? 0];
  const spelled = (s: bigint, v: number) => hex(concat([r, bigEndian(s, 32), bigEndian(v, 1)]));
  for (const form of [signature, spelled(s, v - 27), spelled(order - s, 55 - v)]) {
    assert.equal(hex(authorization(permission, form)), wire);
  }
});

test("shares are allocated as in Python", () => {
  for (const { powers, shares, threshold } of vectors.allocations) {
    assert.deepEqual(allocate(powers), { shares, threshold });
  }
});

test("with more than 32 places, shares are rounded to the nearest number", () => {
  const { shares, threshold } = allocate(Array.from({ length: 64 }, (_, place) => place + 1));
  assert.deepEqual([shares.reduce((sum, held) => sum + held), threshold], [170, 64]);
});

test("each set of validators is proven from the genesis, also if all founders have left", async () => {
  for (const { wire, epoch, keys, shares, threshold } of vectors.certificates) {
    const group = groupOf(await skipTo(unhex(wire), first, id, certificateOf));
    assert.deepEqual(group, { epoch, keys: keys.map(unhex), allocation: { shares, threshold } });
  }
});

test("a set that too few known validators have signed is refused", async () => {
  const nothing = async () => new Uint8Array();
  await assert.rejects(skipTo(await certificateOf(5), first, id, nothing), /did not sign/);
  const [epoch, members, signed] = decode(await certificateOf(2)) as [number, Uint8Array, [][]];
  const thrice = encode([epoch, members, Array(3).fill(signed[0])]);
  await assert.rejects(skipTo(thrice, first, id, nothing), /did not sign/);
  await assert.rejects(skipTo(await certificateOf(2), first, HASH, nothing), /did not sign/);
});

test("open and sealed envelopes have the bytes and ids of Python", async () => {
  for (const { epoch, nonce, last_valid, ...vector } of vectors.envelopes) {
    const actions = vector.actions.map((name) => ACTIONS[name] ?? []);
    const drawn = [...unhex(vector.random)];
    const random = (size: number) => Uint8Array.from(drawn.splice(0, size));
    const isLater = epoch !== null && epoch > 1;
    const set = isLater
      ? await skipTo(await certificateOf(epoch), first, id, certificateOf)
      : first;
    const said = [signer, nonce, last_valid, actions] as const;
    const wire = epoch ? sealEnvelope(...said, groupOf(set), random) : signEnvelope(...said);
    assert.equal(hex(wire), vector.wire);
    assert.equal(hex(envelopeId(wire, id)), vector.id);
  }
});

test("a receipt counts only unchanged, and for its own envelope", () => {
  const { receipt } = vectors;
  assert.deepEqual(checkedReceipt(receipt, receipt.envelope, id), receipt);
  assert.equal(checkedReceipt({ ...receipt, height: 813 }, receipt.envelope, id), null);
  assert.equal(checkedReceipt(receipt, network.id, id), null);
  assert.equal(checkedReceipt(null, receipt.envelope, id), null);
});
