// Workers that take tasks in turn, in a browser or in Node.js. They share no memory.

import { workerUrl } from "./files.ts";
import { kernel, kernelMissing } from "./kernel.ts";
import { keyUnfit } from "./proving-key.ts";
import type { Tasks } from "./tasks.ts";
import type { Answer, Request } from "./worker.ts";

interface Thread {
  postMessage(request: Request): void;
  terminate(): void;
}

interface Job {
  request: Request;
  resolve(result: never): void;
  reject(reason: unknown): void;
}

export class WorkerPool {
  readonly #threads = new Map<Thread, Job | undefined>();
  readonly #waiting: Job[] = [];
  readonly #ended = new AbortController();

  constructor(size: number) {
    while (this.#threads.size < size) this.#threads.set(this.#start(), undefined);
  }

  run<Name extends keyof Tasks>(name: Name, ...given: Parameters<Tasks[Name]>) {
    return new Promise<ReturnType<Tasks[Name]>>((resolve, reject) => {
      this.#ended.signal.throwIfAborted();
      this.#waiting.push({ request: [kernel().module, name, given], resolve, reject });
      this.#dispatch();
    });
  }

  /** End all workers. Tasks that are not done, and later ones, fail for this reason. */
  end(reason?: unknown): void {
    this.#ended.abort(reason);
    for (const job of [...this.#threads.values(), ...this.#waiting]) job?.reject(reason);
    for (const thread of this.#threads.keys()) thread.terminate();
    this.#threads.clear();
  }

  #start(): Thread {
    const fail = ({ message = "a worker did not start" }) => this.end(kernelMissing(message));
    if (typeof Worker === "undefined") {
      const { Worker } = process.getBuiltinModule("worker_threads");
      const thread = new Worker(workerUrl, { execArgv: [] });
      return thread.on("message", (answer) => this.#answered(thread, answer)).on("error", fail);
    }
    const thread = new Worker(workerUrl, { type: "module" });
    thread.onmessage = ({ data }) => this.#answered(thread, data);
    thread.onerror = fail;
    return thread;
  }

  #answered(thread: Thread, answer: Answer): void {
    if ("failure" in answer) this.end(keyUnfit(answer.failure));
    else if (this.#threads.has(thread)) {
      this.#threads.get(thread)?.resolve(answer.result as never);
      this.#threads.set(thread, undefined);
      this.#dispatch();
    }
  }

  #dispatch(): void {
    for (const [thread, running] of this.#threads) {
      const job = running ? undefined : this.#waiting.shift();
      if (!job) continue;
      this.#threads.set(thread, job);
      thread.postMessage(job.request);
    }
  }
}
