// A payment to another account. It is signed once, and stored before it is sent. Every further
// attempt, of any tab, sends the same bytes, which the exchange executes at most once.

import {
  Courier,
  decode,
  type EnvelopeView,
  hex,
  pay,
  Refused,
  signEnvelope,
  type Trader,
  unhex,
} from "@outcry/protocol";
import { provenAccount } from "@outcry/protocol/accounts";
import { isProvenRejected } from "@outcry/protocol/rejections";
import { signal } from "@preact/signals";
import type { Owner } from "../account/owner.ts";
import { address } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { remembered } from "../app/remembered.ts";
import { tokenOf } from "../app/tokens.ts";
import { drawing } from "../orders/margin/backing.ts";
import { carryOutAll, inTurn } from "../orders/sending.ts";
import { hasEnded, withPayer } from "../shop/payer.ts";
import { t } from "./texts.ts";

const LIFETIME_BLOCKS = 1_000; // it is executed within so many, or never
const EXECUTED = ["executed", "committed", "final"];

type EnvelopeRecord = [1, network: Uint8Array, account: Uint8Array, key: Uint8Array, nonce: number];

export interface Terms {
  token: number;
  /** In decimal, as JSON has no large integers. */
  units: string;
  to: string;
  /** The recipient's name; empty if it has none. */
  name: string;
}

export interface Payment extends Terms {
  envelope: string;
  /** The signed bytes, in hex. */
  wire: string;
  lastValid: number;
  /** The block time at which its key ends. */
  expiresMs: number;
  /** The free units of payer and payee before it, by their proofs; earlier releases stored none. */
  before?: [payer: string, payee: string];
}

export interface Outcome {
  state: "unconfirmed" | "paid" | "reported" | "refused" | "expired" | "unknown";
  refusal?: Refused;
  /** The free units of its token, if a proof shows them. */
  free?: bigint;
}

const courier = new Courier(api, network.idBytes);
const changes = signal(0);

addEventListener("storage", ({ key }) => key?.includes(".payment.") && changes.value++);

/** The account's payment that the user has not dismissed yet. While it is there, none is signed. */
export function storedPayment(account: string): Payment | null {
  void changes.value;
  return recordOf(account).peek();
}

export function dismissPayment(account: string, { envelope }: Payment): void {
  if (storedPayment(account)?.envelope === envelope) store(account, null);
}

/** Have the wallet authorize a key, then sign, store and send the payment. */
export async function makePayment(owner: Owner, terms: Terms): Promise<void> {
  await network.pins.requireTerms([tokenOf(terms.token)]);
  await withPayer(owner, (payer) => inTurn(() => drawAndPay(payer, terms)));
}

/** Send the bytes, and wait for their turn. Throws a refusal, which may be in doubt. */
export async function deliver({ wire, envelope }: Payment): Promise<void> {
  await courier.deliver(unhex(wire));
  const refusal = refusalIn(await courier.outcome(envelope));
  if (refusal) throw refusal;
}

/**
 * Only the account's proof ends a payment: a node that refuses it could still pass it on, and one
 * that calls it executed or expired could lie. It counts as refused only if the signed history
 * shows that, and as paid only if the proven balances of both parties do.
 */
export async function outcomeOf(account: string, payment: Payment): Promise<Outcome> {
  const proven = await provenAccount(api, network, account).catch(() => null);
  const view = await api.get<EnvelopeView>(`/v1/envelopes/${payment.envelope}`).catch(() => null);
  const [, , , signer, nonce] = decode(unhex(payment.wire)) as EnvelopeRecord;
  const key = proven?.keys.find((one) => one.key === hex(signer));
  const free = proven ? (proven.free[payment.token] ?? 0n) : undefined;
  if (key?.hasUsed(nonce)) {
    const refusal = view?.height ? refusalIn(view) : undefined;
    if (refusal && (await isProvenRejected(api, network, payment.envelope))) {
      return { state: "refused", refusal, free };
    }
    if (refusal || !view) return { state: "unknown", free };
    if (EXECUTED.includes(view.state)) {
      return { state: (await hasMoved(payment, free ?? 0n)) ? "paid" : "reported", free };
    }
  } else if (key && proven && proven.height > payment.lastValid) return { state: "expired" };
  return { state: hasEnded(payment.expiresMs) ? "unknown" : "unconfirmed", free };
}

/** Whether the payer, who has `free` units now, lacks the amount, and the payee has gained it. */
async function hasMoved(payment: Payment, free: bigint): Promise<boolean> {
  const [units, [payer, payee] = []] = [BigInt(payment.units), payment.before?.map(BigInt)];
  if (payer === undefined || payee === undefined || free > payer - units) return false;
  return ((await payeesUnits(payment).catch(() => null)) ?? 0n) >= payee + units;
}

/** The payee's free units by its proof; null if the node denies that it has an account. */
async function payeesUnits({ to, token }: Terms): Promise<bigint | null> {
  const proven = await provenAccount(api, network, to);
  return proven && (proven.free[token] ?? 0n);
}

/** What was drawn from the cross margin goes back, unless the payment may still need it. */
async function drawAndPay(payer: Trader, terms: Terms): Promise<void> {
  if (payer.account !== address.peek()) throw new Error(t("send.otherAccount"));
  let doubt: Refused | undefined;
  await carryOutAll(drawing(tokenOf(terms.token), BigInt(terms.units)), async () => {
    const payment = await sign(payer, terms);
    if (storedPayment(payer.account)) throw new Error(t("send.elsewhere"));
    store(payer.account, payment);
    if (storedPayment(payer.account)?.wire !== payment.wire) throw new Error(t("send.notStored"));
    if (terms.name) network.pins.notePaid(terms.name, terms.to);
    await deliver(payment).catch((error) => {
      if (!(error instanceof Refused && error.isInDoubt)) throw error;
      doubt = error;
    });
  });
  if (doubt) throw doubt;
}

async function sign(payer: Trader, terms: Terms): Promise<Payment> {
  const key = await (await payer.rights()).proven();
  if (!key) throw new Error(t("send.noKey"));
  const payees = await payeesUnits(terms);
  if (payees === null) throw new Error(t("send.noAccount"));
  const before: Payment["before"] = [`${key.free[terms.token] ?? 0n}`, `${payees}`];
  const lastValid = key.height + LIFETIME_BLOCKS;
  const action = pay(terms.token, BigInt(terms.units), terms.to);
  const wire = signEnvelope(payer.signer, key.nextNonce, lastValid, [action]);
  const envelope = courier.idOf(wire);
  return { ...terms, envelope, wire: hex(wire), lastValid, expiresMs: key.expiresMs, before };
}

function refusalIn({ code, rejections, message, next }: EnvelopeView): Refused | undefined {
  const first = code || rejections[0]?.[1];
  return first ? new Refused(first, message, next) : undefined;
}

function store(account: string, payment: Payment | null): void {
  recordOf(account).value = payment;
  changes.value++;
}

/** Read anew each time, since another tab may have changed it. */
function recordOf(account: string) {
  const isValid = (found: unknown) => typeof Object(found).wire === "string";
  return remembered<Payment | null>(`payment.${network.id}.${account}`, null, isValid);
}
