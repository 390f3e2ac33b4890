// One attempt at a step: what its proofs are made from, and its action; `features.notes.lib.drafts`.
//
// All randomness follows from new seeds, so two attempts share only the nullifiers of real notes.

import { randomBytes } from "@noble/hashes/utils.js";
import sodium from "libsodium-wrappers-sumo";
import { concat, encode, Signed, type Value } from "../codec.ts";
import { digest } from "../hashing.ts";
import { worth } from "../loans/cover.ts";
import { DEED } from "../loans/entries.ts";
import {
  type Blank,
  emptyNote,
  fromWord,
  type Loan,
  NO_LOAN,
  NO_ORIGIN,
  positionOf,
  type TransactionClaim,
  type TransactionSecrets,
  toWord,
  transactionClaim,
} from "../proving/index.ts";
import { Refused } from "../refused.ts";
import { buyShares, deal, redeemShares, spend } from "../views/encoders.ts";
import { SALT_BYTES, sealSpending } from "./boxes.ts";
import { deriveScalar, type SpendingKey } from "./keys.ts";
import { changeOf, notesOf, type Order, type Part, type Step } from "./orders.ts";
import { commonOrigin } from "./planning.ts";
import type { Scan } from "./scanning.ts";
import { witness } from "./tree.ts";

const NO_RECIPIENT = new Uint8Array(20);
const SEED_BYTES = 32;

/** Whose notes are spent, and the network, relayer and last height to which proofs are bound. */
export interface Setting {
  key: SpendingKey;
  scan: Scan;
  network: Uint8Array;
  relayer: { account: Uint8Array; lastValid: number };
  /** Gives secret bytes; only a test replaces it. */
  entropy?: (bytes: number) => Uint8Array;
}

export type Prove = (claim: TransactionClaim, secrets: TransactionSecrets) => Promise<Uint8Array>;

/** The `leaf` is the one by which the wallet's history will name this attempt. */
export interface Attempt {
  action: Value;
  leaf: bigint;
}

interface Draft {
  claim: TransactionClaim;
  secrets: TransactionSecrets;
  terms: [fee: bigint, recipient: Uint8Array, lastValid: number];
  box: Uint8Array;
}

export async function attemptAt(
  setting: Setting,
  order: Order,
  step: Step,
  prove: Prove,
): Promise<Attempt> {
  const purpose = step.size ? order : null;
  if (purpose?.kind === "buyShares") return purchase(setting, purpose, step, prove);
  const [part] = step.parts as [Part];
  const made = draft(setting, purpose, part);
  const [leaf, deed] = [made.claim.leaves[0], deedOf(setting.key, purpose, part)];
  if (purpose?.kind === "redeemShares") {
    const bound = narrowed(made, "outcry/funds/redemption/1", [purpose.feeToken]);
    return { leaf, action: redeemShares(...(await proven(bound, prove)), purpose.feeToken) };
  }
  if (!deed) return { leaf, action: spend(...(await proven(made, prove))) };
  const bound = narrowed(made, "outcry/loans/deed/1", deed);
  return { leaf, action: deal(...(await proven(bound, prove)), deed) };
}

/** Both proofs have the blank of the second, and each is bound to the other's nullifiers. */
async function purchase(
  setting: Setting,
  order: Order,
  step: Step,
  prove: Prove,
): Promise<Attempt> {
  const [first, second] = step.parts as [Part, Part];
  const quote = draft(setting, order, second, { origin: commonOrigin(notesOf(step)) });
  const base = draft(setting, order, first, quote.secrets.blank);
  const half = async (own: Draft, other: Draft) => {
    const terms = [order.token, order.size, ...other.claim.nullifiers.map(toWord)];
    return spend(...(await proven(narrowed(own, "outcry/funds/purchase/1", terms), prove)));
  };
  const action = buyShares(
    order.token,
    order.size,
    await half(base, quote),
    await half(quote, base),
  );
  return { action, leaf: quote.claim.leaves[0] };
}

/** A proof as if it were a payment. Without an order it merges. */
function draft(
  setting: Setting,
  order: Order | null,
  part: Part,
  blank: Partial<Blank> = {},
): Draft {
  const { key, scan, network, relayer, entropy = randomBytes } = setting;
  const {
    payee,
    memo,
    size: paid,
  } = order?.kind === "pay" ? order : { payee: key.address, memo: "", size: 0n };
  const recipient = order?.kind === "withdraw" ? order.recipient : NO_RECIPIENT;
  const origin = part.position ? NO_ORIGIN : commonOrigin(part.notes);
  const [seed, change, fee] = [entropy(SEED_BYTES), changeOf(part), part.fee.units];
  const { box, address } = sealSpending(key, { seed, payee, change, origin }, paid, memo);
  const own = (purpose: string) => ({
    origin,
    address: key.noteAddress(deriveScalar(seed, purpose)),
  });
  const notes = part.notes.flatMap(({ place }) =>
    scan.notes.filter((note) => note.place === place),
  );
  const spent = [
    ...notes.map((note) => ({ ...note, path: witness(scan.tree, note.place).path })),
    ...["empty note", "second empty note"].map((name) => emptyNote(deriveScalar(seed, name))),
  ];
  const secrets = {
    spending: key.spending,
    reading: fromWord(key.reading),
    spent: [spent[0], spent[1]],
    made: [
      { units: paid, origin: NO_ORIGIN, address },
      { units: change, ...own("change") },
    ],
    blank: { ...own("blank"), ...blank },
    position: positionChange(setting, part) ?? { randomness: deriveScalar(seed, "no position") },
  } as TransactionSecrets;
  const bound = [relayer.account, recipient, fee, relayer.lastValid, box];
  const claim = transactionClaim(secrets, {
    root: witness(scan.tree).root,
    token: part.token,
    out: (part.position ? 0n : part.units - paid) + (part.fee.token === part.token ? fee : 0n),
    context: contextOf("outcry/notes/payment/1", network, bound),
    loan: loanOf(part),
  });
  return { claim, secrets, terms: [fee, recipient, relayer.lastValid], box };
}

function positionChange({ key, scan }: Setting, { position, units }: Part) {
  if (!position) return null;
  const { before, change } = position;
  const pledges = before.pledges.map((held, slot) => (slot === change.slot ? held + units : held));
  if (worth(pledges, change.prices) < (before.debt + change.debt) * change.limit) {
    const next = "borrow or take out less; add or repay more in one step";
    throw new Refused("E192", "the collateral would not cover the debt", next);
  }
  return {
    position: { ...before, path: witness(scan.tree, before.place).path },
    origin: NO_ORIGIN,
    randomness: key.positionRandomness(before.watchKeyAndSalt),
    deposit: units + change.lent,
  };
}

function loanOf({ position }: Part): Loan {
  if (!position) return NO_LOAN;
  const { slot, gains, ...terms } = position.change;
  return {
    ...terms,
    gains: BigInt(gains),
    slots: terms.prices.map((_, at) => BigInt(at === slot)),
  };
}

/** The loan operation of a proof, if it has one. */
function deedOf(key: SpendingKey, order: Order | null, { position }: Part): Value[] | null {
  if (position) {
    const { slot, gains, lent, debt, limit, prices } = position.change;
    return [DEED.change, slot, gains, new Signed(lent), new Signed(debt), limit, prices];
  }
  if (order?.kind === "lend") return [DEED.conversion, order.into];
  if (order?.kind === "redeem") return [DEED.conversion, order.feeToken];
  if (order?.kind !== "open") return null;
  const salt = randomBytes(SALT_BYTES);
  const secret = key.secretFor(concat([order.watchKey, salt]));
  const leaf = toWord(positionOf([0n, 0n, 0n, 0n], 0n, secret, 0n));
  return [
    DEED.opening,
    leaf,
    order.watchKey,
    sodium.crypto_box_seal(toWord(secret), order.watchKey),
    salt,
  ];
}

/** A draft that holds only on further terms, and never as a payment. */
function narrowed(made: Draft, domain: string, terms: Value): Draft {
  const context = contextOf(domain, toWord(made.claim.context), terms);
  return { ...made, claim: { ...made.claim, context } };
}

function contextOf(domain: string, within: Uint8Array, terms: Value): bigint {
  return fromWord(digest(domain, within, encode(terms))) >> 8n;
}

async function proven(
  { claim, secrets, terms, box }: Draft,
  prove: Prove,
): Promise<Parameters<typeof spend>> {
  const { root, token, out, nullifiers, leaves, blank, told } = claim;
  const made = [nullifiers.map(toWord), leaves.map(toWord), toWord(blank), toWord(told)] as const;
  return [toWord(root), token, out, ...terms, ...made, box, await prove(claim, secrets)];
}
