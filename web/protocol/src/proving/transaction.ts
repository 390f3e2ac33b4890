// The claim and the secrets of a transaction, as in `privacy.statements.transaction`, which says
// what they mean. The constraints are not here: they come compiled, with the proving key.

import {
  addressOf,
  authorityOf,
  blankOf,
  NO_ORIGIN,
  noteOf,
  nullifierOf,
  ownerOf,
  positionOf,
} from "./formulas.ts";
import { poseidon } from "./poseidon.ts";
import { prove, type WorkOptions } from "./prover.ts";
import { reduced } from "./scalars.ts";

const DEPTH = 15;
const CHILDREN = 4;
const NO_PATH: Siblings[] = Array(DEPTH).fill([0n, 0n, 0n]);
const NOTHING = [0n, 0n, 0n, 0n];

export type Siblings = readonly [bigint, bigint, bigint];

interface Leaf {
  place: number;
  path: readonly Siblings[];
}

export interface SpentNote extends Leaf {
  units: bigint;
  origin: bigint;
  randomness: bigint;
}

export interface Blank {
  origin: bigint;
  address: bigint;
}

export interface MadeNote extends Blank {
  units: bigint;
}

export interface Position extends Leaf {
  pledges: readonly bigint[];
  debt: bigint;
  secret: bigint;
  since: bigint;
}

export interface NoPosition {
  randomness: bigint;
}

export interface PositionChange {
  position: Position;
  origin: bigint;
  randomness: bigint;
  deposit: bigint;
}

export interface TransactionSecrets {
  spending: bigint;
  reading: bigint;
  spent: readonly [SpentNote, SpentNote];
  made: readonly [MadeNote, MadeNote];
  blank: Blank;
  position: PositionChange | NoPosition;
}

export interface Loan {
  gains: bigint;
  lent: bigint;
  debt: bigint;
  limit: bigint;
  slots: readonly bigint[];
  prices: readonly bigint[];
}

/** The public inputs that do not follow from the secrets. */
export interface TransactionTerms {
  root: bigint;
  token: number;
  out: bigint;
  context: bigint;
  loan?: Loan;
}

/** All public inputs. `nullifiers` and `leaves` are those of two notes, then of the position. */
export interface TransactionClaim extends Required<TransactionTerms> {
  nullifiers: readonly [bigint, bigint, bigint];
  leaves: readonly [bigint, bigint, bigint];
  blank: bigint;
  told: bigint;
}

export const NO_LOAN: Loan = {
  gains: 1n,
  lent: 0n,
  debt: 0n,
  limit: 0n,
  slots: NOTHING,
  prices: NOTHING,
};

/** What stands in for a note that is not needed. It is in no tree. */
export function emptyNote(randomness: bigint): SpentNote {
  return { units: 0n, origin: NO_ORIGIN, randomness, place: 0, path: NO_PATH };
}

/** What these secrets would prove. Needs `loadKernel`. */
export function transactionClaim(
  secrets: TransactionSecrets,
  terms: TransactionTerms,
): TransactionClaim {
  const { token, loan = NO_LOAN } = terms;
  const { spent, made, blank } = secrets;
  const { position, deposit, used, second } = changeOf(secrets);
  const { pledges, debt, secret, since, place } = position;
  const spend = ({ units, origin, randomness }: SpentNote, at: Leaf) =>
    nullifierOf(
      secrets.reading,
      noteOf(token, units, ownBlank(secrets, origin, randomness)),
      at.place,
    );
  const make = (note: MadeNote) => noteOf(token, note.units, blankOf(note.origin, note.address));
  const nullifier = nullifierOf(secret, positionOf(pledges, debt, secret, since), place);
  const collateral = pledges.map((units, at) => reduced(units + (loan.slots[at] ?? 0n) * deposit));
  const after = positionOf(collateral, reduced(debt + loan.debt), secret, nullifier);
  return {
    ...terms,
    loan,
    nullifiers: [spend(spent[0], spent[0]), spend(spent[1], second), nullifier],
    leaves: [make(made[0]), make(made[1]), reduced(after + 1n - used)],
    blank: blankOf(blank.origin, blank.address),
    told: reduced(deposit + poseidon(secret, nullifier)),
  };
}

/**
 * 128 bytes that show the claim, and have passed their check. `keys` is what `provingKeys` gives.
 * Throws E155 with the guards that a false claim breaks; E030, E140, E142; the signal's reason.
 */
export async function proveTransaction(
  keys: Uint8Array,
  claim: TransactionClaim,
  secrets: TransactionSecrets,
  options: WorkOptions = {},
): Promise<Uint8Array> {
  const { root, token, out, nullifiers, leaves, blank, told, context, loan } = claim;
  const payment = [root, BigInt(token), out, ...nullifiers, ...leaves, blank, told, context];
  const terms = [loan.gains, loan.lent, loan.debt, loan.limit, ...loan.slots, ...loan.prices];
  return prove(keys, [...payment, ...terms].map(reduced), named(secrets), options);
}

function ownBlank(secrets: TransactionSecrets, origin: bigint, randomness: bigint): bigint {
  const owner = ownerOf(authorityOf(secrets.spending), secrets.reading);
  return blankOf(origin, addressOf(owner, randomness));
}

/** The change of the position, or of an empty one beyond the tree; and the second spent leaf. */
function changeOf(secrets: TransactionSecrets): PositionChange & { used: bigint; second: Leaf } {
  const change = secrets.position;
  if ("position" in change) return { ...change, used: 1n, second: change.position };
  const second = secrets.spent[1];
  const secret = ownBlank(secrets, NO_ORIGIN, change.randomness);
  const place = second.place + CHILDREN ** DEPTH;
  const position = { pledges: NOTHING, debt: 0n, secret, since: 0n, place, path: NO_PATH };
  return { ...change, position, origin: NO_ORIGIN, deposit: 0n, used: 0n, second };
}

/** The secrets by the names that the circuit has for them. */
function named(secrets: TransactionSecrets): Record<string, bigint> {
  const { spending, reading, spent, made, blank } = secrets;
  const { position, origin, randomness, deposit, used, second } = changeOf(secrets);
  const { pledges, debt, since } = position;
  const values: Record<string, bigint> = { spending, reading, debt, since, pledged: deposit };
  const add = (prefix: string, parts: Record<string, bigint> | readonly bigint[]) => {
    for (const [name, value] of Object.entries(parts)) values[`${prefix} ${name}`] = value;
  };
  add("kept", { origin: used ? origin : blank.origin || made[0].origin || made[1].origin });
  add("blank", { origin: blank.origin, address: blank.address });
  add("position", { used, origin, randomness });
  add("pledge", pledges);
  for (const [number, { units, origin, randomness }] of spent.entries()) {
    add(`spent note ${number}`, { units, origin, randomness });
  }
  for (const [number, { units, origin, address }] of made.entries()) {
    add(`new note ${number}`, { units, origin, address });
  }
  for (const [number, { place, path }] of [spent[0], second].entries()) {
    add(`leaf ${number}`, { place: BigInt(place) });
    for (const [level, [a, b, c]] of path.entries()) {
      const isLeft = Math.floor(place / CHILDREN ** level) % CHILDREN < CHILDREN / 2;
      add(`leaf ${number} level ${level} sibling`, isLeft ? [a, b, c] : [c, a, b]);
    }
  }
  return values;
}
