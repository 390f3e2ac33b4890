// Where the kernel and the workers' script are. The page's build replaces this module.

export const kernelUrl = new URL("./built/kernel.wasm", import.meta.url);
export const workerUrl = new URL(`./worker.${import.meta.url.slice(-2)}`, import.meta.url); // ts or js
