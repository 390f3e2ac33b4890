// Stamps are worked out in a worker, so that the page stays at work meanwhile.

import { t } from "./texts.ts";

const STAMP_MS_MAX = 60_000; // longer: the worker is given up, and the next stamp gets a new one

let worker: Worker | null = null;

export async function stampAside(content: Uint8Array): Promise<number> {
  const { workerUrl } = await import("./stamping.ts");
  worker ??= new Worker(workerUrl, { type: "module" });
  const [current, { port1, port2 }] = [worker, new MessageChannel()];
  let timer: ReturnType<typeof setTimeout> | undefined;
  return new Promise<number>((resolve, reject) => {
    const giveUp = () => {
      current.terminate();
      worker = null;
      reject(new Error(t("private.noStamp")));
    };
    timer = setTimeout(giveUp, STAMP_MS_MAX);
    current.onerror = giveUp;
    port1.onmessage = ({ data }) => resolve(data);
    current.postMessage(content, [port2]);
  }).finally(() => {
    clearTimeout(timer);
    port1.close();
  });
}
