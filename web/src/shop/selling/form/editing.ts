// What the cards of the listing form share: the draft, its problems, and ways to change it.

import type { Signal } from "@preact/signals";
import type { Draft, Problems } from "../draft.ts";

export type Editing = ReturnType<typeof editing>;

export function editing(kept: Signal<Draft>, problems: Problems) {
  const draft = kept.value;
  const change = (changes: Partial<Draft>) => (kept.value = { ...kept.value, ...changes });
  return {
    draft,
    problems,
    change,
    /** The properties of the control for a field. */
    bind: <Name extends keyof Draft>(name: Name) => ({
      value: draft[name],
      onValue: (value: Draft[Name]) => change({ [name]: value }),
      problem: problems[name],
    }),
    /** The same for a field of a variant or a shipping option. */
    bindRow: (list: "variants" | "shipping", at: number, name: string) => {
      const rows: Record<string, unknown>[] = draft[list];
      return {
        value: String(rows[at]?.[name]),
        onValue: (text: string) => change({ [list]: rows.with(at, { ...rows[at], [name]: text }) }),
        problem: problems[`${list}.${at}.${name}`],
      };
    },
    append: <List extends Lists>(list: List, item: Draft[List][number]) =>
      change({ [list]: [...kept.value[list], item] }),
    remove: (list: Lists, at: number) => change({ [list]: draft[list].toSpliced(at, 1) }),
  };
}

type Lists = "variants" | "shipping" | "pictures" | "attachments";
