// Keeps the second half of a double click, a double tap or a repeated Enter away from a control
// that the user has not seen yet. This holds for the whole page: no component has to ask for it.
//
// After a press, a control that appears, moves or gets other words at that place takes no clicks
// for a moment. Moving the mouse, scrolling or typing shows that the user has gone on, and ends
// that at once. The control that was pressed can always be pressed again.

const GUARD_MS = 500; // the usual longest double click; each further press begins it anew
const WATCH_MS = 3_000; // a control that takes longer to appear is not guarded
const STEP_PX = { mouse: 6, finger: 16 }; // between the points that are watched around a press
const STEPS = [-2, -1, 0, 1, 2];
const CONTROLS = "a, button, input, label, select, summary, textarea, [role=option]";
const GUARDED = "data-guarded"; // ui.css lets no pointer reach an element that has it

type Timer = ReturnType<typeof setTimeout>;

/** The surroundings of the last press of a pointer. */
class Watch {
  readonly #press: PointerEvent;
  readonly #stepPx: number;
  /** With the controls that have been at each point, and their words. */
  readonly #points: { x: number; y: number; seen: Map<Element, string> }[];
  readonly #guards = new Map<Element, Timer>();
  readonly #observer = new MutationObserver(() => this.#look());
  #timer: Timer | undefined;

  constructor(press: PointerEvent) {
    const step = STEP_PX[press.pointerType === "mouse" ? "mouse" : "finger"];
    const pressed = controlOf(press.target);
    this.#press = press;
    this.#stepPx = step;
    this.#points = STEPS.flatMap((column) =>
      STEPS.map((row) => {
        const [x, y] = [press.clientX + column * step, press.clientY + row * step];
        const present = [pressed, controlAt(x, y)].filter((one) => one !== null);
        return { x, y, seen: new Map(present.map((one) => [one, wordsOf(one)])) };
      }),
    );
    this.#prolong();
  }

  isNear({ clientX, clientY }: PointerEvent): boolean {
    const distances = [clientX - this.#press.clientX, clientY - this.#press.clientY];
    return distances.every((px) => Math.abs(px) <= Math.max(...STEPS) * this.#stepPx);
  }

  /** Whether a press has missed a guarded control. If so, the guards begin anew. */
  absorbs(press: PointerEvent): boolean {
    if (this.#guards.size === 0 || !this.isNear(press) || controlOf(press.target)) return false;
    for (const control of this.#guards.keys()) this.#guard(control);
    this.#prolong();
    return true;
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#observer.disconnect();
    for (const control of this.#guards.keys()) this.#release(control);
  }

  #prolong(): void {
    const changes = { subtree: true, childList: true, characterData: true };
    this.#observer.observe(document.body, { ...changes, attributeFilter: ["open", "hidden"] });
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#observer.disconnect(), WATCH_MS);
  }

  #look(): void {
    for (const { x, y, seen } of this.#points) {
      // A guard uncovers what lies below its control.
      for (
        let one = controlAt(x, y);
        one && seen.get(one) !== wordsOf(one);
        one = controlAt(x, y)
      ) {
        seen.set(one, wordsOf(one));
        this.#guard(one);
      }
    }
  }

  #guard(control: Element): void {
    clearTimeout(this.#guards.get(control));
    control.setAttribute(GUARDED, "");
    const timer = setTimeout(() => this.#release(control), GUARD_MS);
    this.#guards.set(control, timer);
  }

  #release(control: Element): void {
    clearTimeout(this.#guards.get(control));
    control.removeAttribute(GUARDED);
    this.#guards.delete(control);
  }
}

let watch: Watch | null = null;
/** Where Enter was pressed last, and the time of that or of the last move of the focus. */
let entered: { target: Element; words: string; atMs: number } | null = null;

export function guardAgainstRepeats(): void {
  const early = { capture: true, passive: true };
  addEventListener("pointerdown", onPress, early);
  addEventListener("pointermove", (move) => watch?.isNear(move) === false && reset(), early);
  for (const type of ["pointercancel", "wheel", "input"]) addEventListener(type, reset, early);
  addEventListener("focusin", prolongEnter, early);
  addEventListener("keydown", onKey, { capture: true });
}

function reset(): void {
  watch?.end();
  watch = entered = null;
}

function prolongEnter(): void {
  if (entered) entered.atMs = performance.now();
}

function onPress(press: PointerEvent): void {
  if (watch?.absorbs(press)) return;
  reset();
  watch = new Watch(press);
}

/** Enter acts when it goes down, not while it is held; so does the space bar on a button. */
function onKey(event: KeyboardEvent): void {
  const { key, target, repeat, shiftKey } = event;
  const acts = key === " " ? target instanceof HTMLButtonElement : key === "Enter";
  const isNewLine = shiftKey && target instanceof HTMLTextAreaElement;
  if (!acts || isNewLine || !(target instanceof Element)) {
    reset();
    return;
  }
  const atMs = performance.now();
  if (repeat || (entered && atMs - entered.atMs < GUARD_MS && hasGone(entered))) {
    event.preventDefault();
    event.stopPropagation();
    prolongEnter();
  } else entered = { target, words: wordsOf(target), atMs };
}

/** Whether Enter would now do something other than it did. */
function hasGone({ target, words }: { target: Element; words: string }): boolean {
  const isCovered = [...document.querySelectorAll("dialog[open]")].some(
    (dialog) => !dialog.contains(target),
  );
  const isOff = !target.isConnected || target.matches(":disabled");
  return isCovered || isOff || (target.matches(CONTROLS) && wordsOf(target) !== words);
}

function controlOf(target: EventTarget | null): Element | null {
  return target instanceof Element ? target.closest(CONTROLS) : null;
}

function controlAt(x: number, y: number): Element | null {
  return controlOf(document.elementFromPoint(x, y));
}

/** Without figures: a price or a count that changes does not make another control. */
function wordsOf({ textContent }: Element): string {
  return (textContent ?? "").replace(/\P{L}/gu, "");
}
