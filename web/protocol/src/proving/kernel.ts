// Loads the kernel, which `scripts/kernel_wasm.py` compiles.

import { Refused } from "../refused.ts";
import { kernelUrl } from "./files.ts";
import { Kernel } from "./instance.ts";

const LOAD_DEADLINE_MS = 60_000; // longer: E030

let loading: Promise<void> | null = null;
let loaded: Kernel | null = null;

/** Load the kernel, once. Throws E030; then the next call tries again. */
export function loadKernel(): Promise<void> {
  loading ??= load().catch((error) => {
    loading = null;
    throw kernelMissing(error.message);
  });
  return loading;
}

export function kernel(): Kernel {
  if (loaded === null) throw new Error("the kernel is used before loadKernel() has ended");
  return loaded;
}

export function kernelMissing(reason: string): Refused {
  const next = "allow WebAssembly in your browser, then load the page again";
  return new Refused("E030", `the code for private payments does not run (${reason})`, next);
}

async function load(): Promise<void> {
  loaded = new Kernel(await WebAssembly.compile(await read()));
}

async function read(): Promise<BufferSource> {
  if (kernelUrl.protocol === "file:") return process.getBuiltinModule("fs").readFileSync(kernelUrl);
  const response = await fetch(kernelUrl, { signal: AbortSignal.timeout(LOAD_DEADLINE_MS) });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.arrayBuffer();
}
