// Calls the kernel's functions, as `primitives.bn254.kernel` does, and manages its memory.

const PAGE_BYTES = 1 << 16;
const ALIGNMENT_BYTES = 64;

/** A number or an address; bytes to read; or bytes that the function may change. */
type Argument = number | Uint8Array | { out: Uint8Array };

export class Kernel {
  readonly module: WebAssembly.Module;
  readonly #exports: WebAssembly.Exports;
  readonly #memory: WebAssembly.Memory;
  #used: number;

  constructor(module: WebAssembly.Module) {
    const allocate = (count: number, bytes: number) => this.allocate((count >>> 0) * bytes);
    this.module = module;
    this.#exports = new WebAssembly.Instance(module, { env: { allocate } }).exports;
    this.#memory = this.#exports.memory as WebAssembly.Memory;
    this.#used = this.#memory.buffer.byteLength;
  }

  /** The address of new memory. It lasts until the present call ends; outside one, for good. */
  allocate(bytes: number): number {
    const address = this.#used;
    const end = address + Math.ceil(bytes / ALIGNMENT_BYTES) * ALIGNMENT_BYTES;
    const missing = end - this.#memory.buffer.byteLength;
    if (missing > 0) this.#memory.grow(Math.ceil(missing / PAGE_BYTES));
    this.#used = end;
    return address;
  }

  /** Call a function that the sources mark EXPORT. */
  call(name: string, ...given: Argument[]): number {
    const before = this.#used;
    try {
      const numbers = given.map((argument) => this.#passed(argument));
      const result = (this.#exports[name] as (...numbers: number[]) => number)(...numbers);
      for (const [at, argument] of given.entries()) {
        if (typeof argument === "number" || !("out" in argument)) continue;
        argument.out.set(new Uint8Array(this.#memory.buffer, numbers[at], argument.out.length));
      }
      return result;
    } finally {
      this.#used = before;
    }
  }

  /** The `bytes` that a function writes to its first argument. Throws if it refuses the others. */
  compute(name: string, bytes: number, ...given: Argument[]): Uint8Array {
    const out = new Uint8Array(bytes);
    if (!this.call(name, { out }, ...given)) throw new RangeError(`${name} refuses its input`);
    return out;
  }

  #passed(argument: Argument): number {
    if (typeof argument === "number") return argument;
    const bytes = "out" in argument ? argument.out : argument;
    const address = this.allocate(bytes.length);
    new Uint8Array(this.#memory.buffer).set(bytes, address);
    return address;
  }
}
