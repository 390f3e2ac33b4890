// A viewing key's positions: found in the log by their salts, and followed by their secrets. These
// are the steps of `features.notes.lib.positions` and `features.loans.lib.positions`.

import { breathe } from "../waiting.ts";
import { afterSeizure } from "./cover.ts";
import type { PositionEvent } from "./entries.ts";
import { leafOf, nullifierOf, ORDER, type Position, unmasked } from "./formulas.ts";
import type { ViewingKey } from "./keys.ts";

const WORK_MS_MAX = 20; // at a stretch; then other tasks have their turn
const EMPTY = { pledges: [0n, 0n, 0n, 0n], debt: 0n, since: 0n };

/** The key's `number`th position, from 1. If it `isExposed`, everybody can read it, for ever. */
export interface OwnPosition extends Position {
  number: number;
  liquidations: number;
  isExposed: boolean;
  watchKeyAndSalt: Uint8Array;
}

export type PositionChange = [before: OwnPosition, after: OwnPosition];

type Event<Kind> = Extract<PositionEvent, { kind: Kind }>;

export class OwnPositions {
  readonly #key: ViewingKey;
  readonly #bySecret = new Map<bigint, OwnPosition>();
  readonly #secretsByNullifier = new Map<bigint, bigint>();
  #read = 0;

  constructor(key: ViewingKey, known: readonly OwnPosition[] = []) {
    this.#key = key;
    for (const own of known) this.#keep(own);
  }

  /** In the order of their numbers. */
  all(): OwnPosition[] {
    return [...this.#bySecret.values()];
  }

  /** Take those of a log's events that are new. If `onProgress` throws, the next call goes on. */
  async readAll(
    events: readonly PositionEvent[],
    onProgress: (done: number, total: number) => void = () => {},
  ): Promise<void> {
    let until = performance.now() + WORK_MS_MAX;
    while (this.#read < events.length) {
      this.take(events[this.#read++] as PositionEvent);
      if (performance.now() < until) continue;
      onProgress(this.#read, events.length);
      await breathe();
      until = performance.now() + WORK_MS_MAX;
    }
  }

  /** Take the next event; returns what it changes in a position of the key. */
  take(event: PositionEvent): PositionChange[] {
    if (event.kind === "opened") this.#recognise(event);
    else if (event.kind === "exposed") this.#expose(event);
    else return this.#follow(event);
    return [];
  }

  /** Anybody can open a copy of a position; only the first one counts. */
  #recognise({ place, leaf, watchKeyAndSalt }: Event<"opened">): void {
    const position = { ...EMPTY, secret: this.#key.secretFor(watchKeyAndSalt), place };
    if (this.#bySecret.has(position.secret) || leafOf(position) !== leaf) return;
    const number = this.#bySecret.size + 1;
    this.#keep({ ...position, number, liquidations: 0, isExposed: false, watchKeyAndSalt });
  }

  #expose({ secret }: Event<"exposed">): void {
    const own = this.#bySecret.get(secret);
    if (own) this.#bySecret.set(secret, { ...own, isExposed: true });
  }

  #follow(event: Event<"changed" | "seized">): PositionChange[] {
    const secret = this.#secretsByNullifier.get(event.used);
    if (secret === undefined) return [];
    this.#secretsByNullifier.delete(event.used);
    const before = this.#bySecret.get(secret) as OwnPosition;
    const after = event.kind === "seized" ? seized(before, event) : changed(before, event);
    this.#keep({ ...after, since: event.used, place: event.place });
    return [[before, after]];
  }

  #keep(own: OwnPosition): void {
    this.#bySecret.set(own.secret, own);
    this.#secretsByNullifier.set(nullifierOf(own), own.secret);
  }
}

/** What was pledged may be below 0, so it is added modulo the order, as in the proof. */
function changed(before: OwnPosition, { told, used, slot, debt }: Event<"changed">): OwnPosition {
  const pledges = before.pledges.map((units, at) =>
    at === slot ? (units + unmasked(told, before.secret, used)) % ORDER : units,
  );
  return { ...before, pledges, debt: before.debt + debt };
}

function seized(before: OwnPosition, { quote }: Event<"seized">): OwnPosition {
  const pledges = afterSeizure(before, quote);
  return { ...before, pledges, debt: 0n, liquidations: before.liquidations + 1 };
}
