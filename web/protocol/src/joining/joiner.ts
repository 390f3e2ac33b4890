// Orders and cancels that come while an envelope is under way share the next one, by the rules of
// `client.envelopes.joining`. One envelope is under way at a time, so no retry is overtaken.

import type { Action } from "../actions.ts";
import { ACTIONS_MAX, CANCELS, hasFence, onlyCancel } from "../checks.ts";
import { encode } from "../codec.ts";
import type { Part, Receipt } from "../receipts.ts";
import { isRefused, Refused } from "../refused.ts";
import { KIND } from "../views/encoders.ts";
import type { EnvelopeView } from "../views.ts";

export const JOIN_MS = 50; // between envelopes that are not full, while calls overlap
const JOIN_MS_MAX = 1_000;
const WAITING_CALLS_MAX = 4_096; // more: E866; for cancels only at twice as many
const WAIT_MS_MAX = 10_000; // a call that has waited longer for its envelope is stale: E866
const JOINED_BYTES_MAX = 4_000; // of actions; a seal holds little more
/** Refusals after which an exit can still be sent open: no bond, and no allowance of work. */
export const ONLY_UNSEALED = ["E237", "E117", "E118"];
const JOINABLE: readonly unknown[] = [
  ...[KIND.place, KIND.reduce, KIND.placeUntil, KIND.iceberg, KIND.replace],
  ...CANCELS,
];

export interface Call {
  account: string;
  actions: readonly Action[];
  onSigned(envelopeId: string, nonce: number): void;
}

interface Waiting extends Call {
  bytes: number;
  isJoinable: boolean;
  sinceMs: number;
  resolve(receipt: Receipt): void;
  reject(error: unknown): void;
}

/** What all envelopes for the same calls share, so that at most one of them is executed. */
export interface Intent {
  nonce?: number;
}

export interface Sender {
  send(call: Call, intent: Intent): Promise<Receipt>;
  needSeal(actions: readonly Action[]): boolean;
}

export class Joiner {
  readonly #sender: Sender;
  readonly #intervalMs: number;
  readonly #waiting = new Set<Waiting>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #takenMs = Number.NEGATIVE_INFINITY;
  #isUnderWay = false;
  #isOverlapping = false;

  constructor(sender: Sender, intervalMs: number) {
    if (!(intervalMs >= 0 && intervalMs <= JOIN_MS_MAX)) {
      throw new RangeError(`joinMs is ${intervalMs}; give 0 to ${JOIN_MS_MAX}`);
    }
    this.#sender = sender;
    this.#intervalMs = intervalMs;
  }

  submit(call: Call): Promise<Receipt> {
    return new Promise((resolve, reject) => {
      const actions = [...call.actions];
      const bytes = encode(actions).length;
      const isJoinable = actions.every(([kind]) => JOINABLE.includes(kind));
      if (hasFence(actions)) this.#drop((other) => other.isJoinable, "a fence has overtaken it");
      const callsMax = WAITING_CALLS_MAX * (onlyCancel(actions) ? 2 : 1);
      if (this.#waiting.size >= callsMax) throw notSent("too many calls wait already");
      const sinceMs = performance.now();
      this.#waiting.add({ ...call, actions, bytes, isJoinable, sinceMs, resolve, reject });
      this.#isOverlapping ||= this.#isUnderWay;
      queueMicrotask(() => this.#sendDue()); // calls of the same turn go together
    });
  }

  async #sendDue(): Promise<void> {
    while (!this.#isUnderWay && this.#waiting.size) {
      clearTimeout(this.#timer);
      const leftMs = this.#takenMs + this.#intervalMs - performance.now();
      if (leftMs > 0 && this.#isOverlapping && !this.#isComplete()) {
        this.#timer = setTimeout(() => this.#sendDue(), leftMs);
        return;
      }
      const calls = this.#take();
      this.#takenMs = performance.now();
      this.#isOverlapping = calls.length > 1;
      this.#isUnderWay = true;
      await this.#send(calls);
      this.#isUnderWay = false;
      const oldestMs = performance.now() - WAIT_MS_MAX;
      this.#drop(({ sinceMs }) => sinceMs < oldestMs, "earlier envelopes took too long");
    }
  }

  /** Whether a call was left over or travels alone, or an envelope is full. */
  #isComplete(): boolean {
    let count = 0;
    for (const { actions, isJoinable, sinceMs } of this.#waiting) {
      count += actions.length;
      if (!isJoinable || sinceMs < this.#takenMs || count >= ACTIONS_MAX) return true;
    }
    return false;
  }

  /** The oldest call and those that join it. They pass only other accounts' joinable calls. */
  #take(): Waiting[] {
    const calls: Waiting[] = [];
    let [count, bytes] = [0, 0];
    for (const call of this.#waiting) {
      const [first] = calls;
      if (first && !(first.isJoinable && call.isJoinable)) break;
      if (first && call.account !== first.account) continue;
      count += call.actions.length;
      bytes += call.bytes;
      if (first && (count > ACTIONS_MAX || bytes > JOINED_BYTES_MAX)) break;
      calls.push(call);
      this.#waiting.delete(call);
    }
    return calls;
  }

  async #send(calls: Waiting[], intent: Intent = {}): Promise<void> {
    const { account } = calls[0] as Waiting;
    const actions = calls.flatMap((call) => call.actions);
    const onSigned = (id: string, nonce: number) => {
      for (const call of calls) call.onSigned(id, nonce);
    };
    try {
      const receipt = await this.#sender.send({ account, actions, onSigned }, intent);
      for (const [call, part] of partsOf(calls)) call.resolve({ ...receipt, part });
    } catch (error) {
      if (isRefused(error, ...ONLY_UNSEALED) && !error.isInDoubt) {
        // Calls that need no seal are settled before the others are rejected.
        const exits = calls.filter((call) => !this.#sender.needSeal(call.actions));
        if (exits.length && exits.length < calls.length) await this.#send(exits, intent);
      }
      for (const [call, part] of partsOf(calls)) call.reject(ownError(error, part));
    }
  }

  #drop(isDropped: (call: Waiting) => boolean, reason: string): void {
    for (const call of [...this.#waiting].filter(isDropped)) {
      if (onlyCancel(call.actions)) continue;
      this.#waiting.delete(call);
      call.reject(notSent(reason));
    }
  }
}

/** The status with only the rejections of one call, by their positions in its own actions. */
export function ownStatus(whole: EnvelopeView, { first, count }: Part): EnvelopeView {
  const own = whole.rejections.filter(([at]) => at >= first && at < first + count);
  const rejections = own.map(([at, code]): [number, string] => [at - first, code]);
  const isExplained = whole.code || own[0] === whole.rejections[0]; // only the first one is
  return isExplained ? { ...whole, rejections } : { ...whole, rejections, message: "", next: "" };
}

function* partsOf(calls: Waiting[]): Generator<[Waiting, Part]> {
  let first = 0;
  for (const call of calls) {
    yield [call, { first, count: call.actions.length }];
    first += call.actions.length;
  }
}

function ownError(error: unknown, part: Part): unknown {
  if (!(error instanceof Refused && error.isInDoubt)) return error;
  return Object.assign(new Refused(error.code, error.message, error.next), error, { part });
}

function notSent(reason: string): Refused {
  const next = "repeat it if you still want it";
  return new Refused("E866", `this was not sent, because ${reason}`, next);
}
