// The script of a worker: it answers each request with the result of a task.

import { Kernel } from "./instance.ts";
import { type Tasks, tasksOf } from "./tasks.ts";

export type Request = [module: WebAssembly.Module, task: keyof Tasks, given: unknown[]];
export type Answer = { result: unknown } | { failure: string };

const parent = globalThis.process?.getBuiltinModule("worker_threads").parentPort;
const port = (parent ?? globalThis) as unknown as MessagePort;
let tasks: Tasks | undefined;

port.onmessage = ({ data: [module, task, given] }: MessageEvent<Request>) => {
  tasks ??= tasksOf(new Kernel(module));
  try {
    port.postMessage({ result: Reflect.apply(tasks[task], null, given) });
  } catch (error) {
    port.postMessage({ failure: (error as Error).message });
  }
};
