// Something that a button starts and that can fail, often because the wallet's user says no.

import { ChainFault } from "@outcry/protocol/vault";
import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { network } from "../app/connection.ts";
import { explain, notify } from "../app/notices.ts";
import { hasText, t } from "../app/texts.ts";
import { Written } from "../ui/Written.tsx";
import { isBuiltIn } from "./builtin/wallet.ts";
import { chainName } from "./owner.ts";

export interface Attempt {
  isBusy: boolean;
  problem: string;
  /** Does nothing while earlier work runs, so a double click sends once. */
  run: (work: () => Promise<unknown>) => Promise<void>;
}

export function useAttempt(): Attempt {
  const isBusy = useSignal(false);
  const problem = useSignal("");
  const isShown = useRef(true);
  useEffect(() => () => (isShown.current = false), []);
  const run: Attempt["run"] = async (work) => {
    if (isBusy.value) return;
    isBusy.value = true;
    problem.value = "";
    try {
      await work();
    } catch (error) {
      problem.value = explainFault(error);
      if (!isShown.current) notify(problem.value, "error"); // its dialog was closed meanwhile
    } finally {
      isBusy.value = false;
    }
  };
  return { isBusy: isBusy.value, problem: problem.value, run };
}

export function Problem({ text }: { text: string }) {
  if (!text) return null;
  return (
    <p class="problem" role="alert">
      <Written text={text} />
    </p>
  );
}

/** As `explain`, also for what wallets throw: their errors have numbers for codes. */
export function explainFault(
  error: unknown,
  chain = { name: chainName(), id: network.chainId },
): string {
  if (!(error instanceof ChainFault) && typeof Object(error).code !== "number")
    return explain(error);
  const { kind, detail } = ChainFault.of(error);
  const own = `account.builtIn.fault.${kind}`;
  const name = isBuiltIn.peek() && hasText(own) ? own : (`account.fault.${kind}` as const);
  return t(name, { chain: chain.name, id: chain.id, detail });
}
