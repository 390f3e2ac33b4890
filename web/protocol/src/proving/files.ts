// Where the kernel and the workers' script are. The page's build replaces this module.

export const kernelUrl = new URL("./built/kernel.wasm", import.meta.url);
export const workerUrl = new URL("./worker.ts", import.meta.url);
