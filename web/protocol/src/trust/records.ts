// What a program remembers beyond a node's reach. In a browser all tabs share it, and it outlives them.

/** The part of `localStorage` that is needed. */
export interface Shared {
  getItem(name: string): string | null;
  setItem(name: string, value: string): void;
}

export class Records {
  readonly #shared: Shared | null;
  /** What the storage has not taken, because there is none or it is full. */
  readonly #unsaved = new Map<string, unknown>();

  constructor(shared: Shared | null = browserStorage()) {
    this.#shared = shared;
  }

  /** Read anew each time. A record that is absent, damaged or of another type counts as `initial`. */
  get<T>(name: string, initial: T): T {
    try {
      const found =
        this.#unsaved.get(name) ?? JSON.parse(this.#shared?.getItem(`outcry.${name}`) ?? "null");
      return found?.constructor === Object(initial).constructor ? found : initial;
    } catch {
      return initial;
    }
  }

  put(name: string, value: unknown): void {
    this.#unsaved.set(name, value);
    if (!this.#shared) return;
    try {
      this.#shared.setItem(`outcry.${name}`, JSON.stringify(value));
      this.#unsaved.delete(name);
    } catch {
      // It lasts as long as this program.
    }
  }

  /** Do `work` while no other tab does so for this name. Browsers lock only for secure origins. */
  async locked<T>(name: string, work: () => T): Promise<T> {
    const locks = this.#shared && globalThis.navigator?.locks;
    return locks ? locks.request(`outcry.${name}`, work) : work();
  }
}

function browserStorage(): Shared | null {
  try {
    return "document" in globalThis ? localStorage : null;
  } catch {
    return null; // the user has forbidden it
  }
}
