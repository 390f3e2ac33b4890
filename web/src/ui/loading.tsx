// What takes a while to come: its state, and how that is shown.
//
//   const fees = useLoaded(() => api.get<FeesView>("/v1/fees"), [], { everyMs: 5_000 });
//   return <Loaded from={fees}>{(found) => <FeeTable fees={found} />}</Loaded>;

import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { t } from "../app/texts.ts";
import { Failure } from "./Guarded.tsx";

export interface Loading<T> {
  value?: T;
  error?: unknown;
  again: () => void;
}

export interface Repetition {
  everyMs?: number;
  /** While the component is shown, this set has a function that repeats the loading at once. */
  refreshers?: Set<() => Promise<void>>;
}

/** Load something, anew when `inputs` change. A repetition that fails keeps the last value. */
export function useLoaded<T>(
  load: () => Promise<T>,
  inputs: readonly unknown[],
  { everyMs, refreshers }: Repetition = {},
): Loading<T> {
  const [state, setState] = useState<Omit<Loading<T>, "again">>({});
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    let newest = 0;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const ask = async () => {
      const turn = ++newest;
      clearTimeout(timer);
      const news = await load().then(
        (value) => ({ value, error: undefined }),
        (error: unknown) => ({ error }),
      );
      if (turn !== newest) return;
      setState((before) => ({ ...before, ...news }));
      if (everyMs) timer = setTimeout(ask, everyMs);
    };
    setState({});
    void ask();
    refreshers?.add(ask);
    return () => {
      newest++;
      refreshers?.delete(ask);
      clearTimeout(timer);
    };
  }, [...inputs, attempt]);
  return { ...state, again: () => setAttempt(attempt + 1) };
}

interface Props<T> {
  from: Loading<T>;
  children: (value: T) => ComponentChildren;
}

export function Loaded<T>({ from, children }: Props<T>) {
  if (from.value !== undefined) return children(from.value);
  if (from.error !== undefined) return <Failure error={from.error} again={from.again} />;
  return <p class="empty">{t("ui.loading")}</p>;
}
