// The one error of this package: a node's refusal, or one of our own with the SDK's code for it.

const NOT_FOUND = 404;

/** `code` never changes its meaning (docs/errors.md), and `next` says what to do. */
export class Refused extends Error {
  override readonly name = "Refused";
  readonly code: string;
  readonly next: string;
  /** The HTTP status; 0 if no node has said it. */
  status = 0;
  retryAfterMs = 0;
  /** Whether an attempt may have been carried out all the same. */
  isInDoubt = false;
  /** The id of the envelope that was sent, if any. A node that refuses one can still pass it on. */
  envelope = "";

  constructor(code: string, message: string, next: string) {
    super(message);
    this.code = code;
    this.next = next;
  }
}

export const UNREACHABLE = "E442";
export const MISBEHAVED = "E443";
export const OTHER_NETWORK = "E444";

export function misbehaved(node: string, what: string): Refused {
  return new Refused(MISBEHAVED, `${node} sent ${what}`, "use another node");
}

export function isRefused(error: unknown, ...codes: string[]): error is Refused {
  return error instanceof Refused && codes.includes(error.code);
}

/** For `catch`: null if the node has no such thing. Any other error is thrown again. */
export function nullIfAbsent(error: unknown): null {
  if (error instanceof Refused && error.status === NOT_FOUND) return null;
  throw error;
}
